# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Run by the build (TroupeSim.cmake). Joins the archive LIBRARY into the object OUTPUT, in which each call of NAME is
# a call of trp_fake_NAME if one of the objects TESTKIT defines that. The test simulator.symbols checks the other calls.

execute_process(COMMAND "${NM}" --defined-only --extern-only ${TESTKIT} OUTPUT_VARIABLE symbols
                COMMAND_ERROR_IS_FATAL ANY)
string(REGEX MATCHALL " trp_fake_[a-z0-9_]+" fakes "${symbols}")
list(TRANSFORM fakes REPLACE " trp_fake_(.*)" "--redefine-sym=\\1=trp_fake_\\1")

# The names that _FORTIFY_SOURCE and _FILE_OFFSET_BITS give to replaced functions. They only add arguments.
set(aliases __poll_chk=poll __ppoll_chk=ppoll __read_chk=read __recv_chk=recv open64=open fcntl64=fcntl stat64=stat
            fstat64=fstat lstat64=lstat getrlimit64=getrlimit)
list(TRANSFORM aliases PREPEND "--redefine-sym=")

get_filename_component(folder "${OUTPUT}" DIRECTORY)
file(MAKE_DIRECTORY "${folder}")
execute_process(COMMAND "${LINKER}" -r --whole-archive "${LIBRARY}" -o "${OUTPUT}.new" COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND "${OBJCOPY}" --wildcard "--remove-section=.gnu.lto_*" "--remove-section=.gnu.debuglto_*"
                        "${OUTPUT}.new" COMMAND_ERROR_IS_FATAL ANY)
# Fibers need no marks for ThreadSanitizer (src/base/tsan.h), so the weak symbol that enables them stays NULL.
execute_process(COMMAND "${OBJCOPY}" ${aliases} --redefine-sym=__tsan_acquire=__tsan_absent "${OUTPUT}.new"
                COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND "${OBJCOPY}" ${fakes} "${OUTPUT}.new" "${OUTPUT}" COMMAND_ERROR_IS_FATAL ANY)
file(REMOVE "${OUTPUT}.new")
