# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# An image that runs `troupe node`, from the tarball. Build both in the root of the source tree:
#
#     scripts/portable
#     docker build -f deploy/Dockerfile -t troupe:local .

FROM debian:13-slim AS unpack
COPY build/portable/dist/troupe-*.tar.gz /troupe.tar.gz
RUN mkdir troupe \
    && tar -xzf troupe.tar.gz -C troupe --strip-components=1 --wildcards \
        '*/bin/troupe' '*/lib/libtroupe-*.so.*' '*/lib/troupe' '*/share/doc/troupe/licenses' '*/troupe.cdx.json'

FROM debian:13-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates \
    && rm -rf /var/lib/apt/lists/* \
    && install -d -o 10001 -g 10001 -m 0700 /run/troupe /var/lib/troupe
COPY --from=unpack /troupe/ /usr/
COPY deploy/image.yaml /etc/troupe/troupe.yaml
# A number, so that Kubernetes can tell that the user is not root.
USER 10001:10001
# The node and the commands that are run in its container both take the socket from here.
ENV TROUPE_ADMIN_SOCKET=/run/troupe/troupe.sock
EXPOSE 7001 9090
ENTRYPOINT ["/usr/bin/troupe"]
CMD ["node", "--config", "/etc/troupe/troupe.yaml"]
