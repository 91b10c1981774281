# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The development container: Debian with the packages of scripts/test.

FROM debian:12
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates gdb git procps
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY bootstrap toolchain /tmp/
RUN /tmp/toolchain && /tmp/bootstrap --test
