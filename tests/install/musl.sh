#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Builds the library, the engines and the tools with musl, and runs an example. For `.ci/nightly portable`.
#
#     musl.sh FOLDER
#
# Debian has no other libraries for musl. So the build takes those for glibc, and only programs that do not call
# ZeroMQ or OpenSSL can run.

set -euo pipefail
source=$(realpath -- "$(dirname "$0")/../..")
mkdir -p "$1/include"
cd "$1"
system=$(cc -print-multiarch)
for name in linux asm-generic "$system/asm" zmq.h 'ut[hl]*.h' 'msgpack*' cjson openssl "$system/openssl" 'libfyaml*' \
    zlib.h zconf.h hiredis sqlite3.h llhttp.h; do
    for path in /usr/include/$name; do
        [ ! -e "$path" ] || cp -rLpu "$path" include
    done
done
sed -E '/sys.cdefs.h/d; s/__(BEGIN_DECLS|END_DECLS|THROW)//' /usr/include/crypt.h >include/crypt.h
# The system's module would put glibc's headers on the path.
printf '%s\n' "prefix=$PWD" 'Name: hiredis' 'Description: copied' 'Version: 0.14' 'Libs: -lhiredis' >hiredis.pc
PKG_CONFIG_PATH=$PWD cmake -S "$source" -B . -G Ninja -DCMAKE_C_COMPILER=musl-gcc -DCMAKE_BUILD_TYPE=None \
    -DTROUPE_WERROR=ON "-DCMAKE_C_FLAGS=-isystem $PWD/include" "-DTRP_UTHASH_INCLUDE_DIR=$PWD/include" \
    "-DCMAKE_LIBRARY_PATH=/usr/lib/$system" \
    -DCMAKE_{EXE,SHARED}_LINKER_FLAGS=-Wl,--allow-shlib-undefined,--defsym=_dl_find_object=0 # Debian's libgcc wants it.
ninja -j "$(nproc)" -k 0 troupe_shared troupe troupec

# The links above have shown that musl has every function. This one leaves out the libraries that hello does not call.
musl-gcc -static -o hello -I "$source/include" "$source/examples/hello/hello.c" libtroupe.a "/usr/lib/$system/libz.a" \
    -Wl,--unresolved-symbols=ignore-all \
    -Wl,--defsym={OPENSSL_init_crypto,CRYPTO_get_mem_functions,CRYPTO_malloc}=getpid # Every program calls these.
timeout 60 ./hello
