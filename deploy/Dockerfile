# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# An image that runs `troupe node`. Build it in the root of the source tree:
#
#     docker build -f deploy/Dockerfile -t troupe:local .

FROM debian:12-slim AS build
WORKDIR /source
COPY scripts/bootstrap scripts/
RUN scripts/bootstrap --build
COPY . .
RUN cmake -S . -B build -G Ninja -DCMAKE_BUILD_TYPE=Release -DTROUPE_TESTS=OFF \
    && cmake --build build --target troupe troupe_sqlite troupe_postgres \
    && strip build/troupe \
    && install -D -s -m 644 -t /engines build/libtroupe-sqlite.so.0.1 build/libtroupe-postgres.so.0.1

FROM debian:12-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends \
        ca-certificates libcjson1 libfyaml0 libhiredis0.14 libmsgpackc2 libpq5 libsqlite3-0 libssl3 libzmq5 zlib1g \
    && rm -rf /var/lib/apt/lists/* \
    && install -d -o 10001 -g 10001 -m 0700 /run/troupe /var/lib/troupe
COPY --from=build /source/build/troupe /usr/bin/troupe
# The engines of the store, which the node loads by these names.
COPY --from=build /engines/ /usr/lib/
COPY deploy/image.yaml /etc/troupe/troupe.yaml
COPY LICENSE NOTICE /usr/share/doc/troupe/
# A number, so that Kubernetes can tell that the user is not root.
USER 10001:10001
# The node and the commands that are run in its container both take the socket from here.
ENV TROUPE_ADMIN_SOCKET=/run/troupe/troupe.sock
EXPOSE 7001 9090
ENTRYPOINT ["/usr/bin/troupe"]
CMD ["node", "--config", "/etc/troupe/troupe.yaml"]
