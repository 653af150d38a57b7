# SPDX-License-Identifier: Apache-2.0
# The build context is the folder that tools/package writes:
#   podman build -f Containerfile -t stakemine build/packages
#   podman run --rm --userns=keep-id --user "$(id -u)" -v "$PWD:/data" stakemine run quickstart
FROM debian:bookworm-slim
COPY stakemine_*.deb /tmp/
# The folder may also have the packages of earlier versions.
RUN apt-get update \
 && apt-get install -y --no-install-recommends "$(ls -v /tmp/stakemine_*_"$(dpkg --print-architecture)".deb | tail -n 1)" \
 && rm -rf /tmp/*.deb /var/lib/apt/lists/* \
 && useradd --uid 1000 stakemine \
 && install -d -o stakemine -g stakemine /data
USER stakemine
WORKDIR /data
ENTRYPOINT ["stakemine"]
CMD ["--help"]
