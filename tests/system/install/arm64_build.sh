#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Builds targets for arm64 in FOLDER/build, with Debian's cross compiler. A second call builds only what has changed.
#   arm64_build.sh FOLDER TARGET…
# Debian's arm64 libraries are unpacked into FOLDER/system. This needs no root, and the machine's packages stay as they
# are. CMAKE_BUILD_PARALLEL_LEVEL sets the number of compilers.
set -euo pipefail

root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
mkdir -p "$1"
folder=$(realpath "$1")
shift
system=$folder/system
libraries=(
  libboost-dev libtbb-dev nlohmann-json3-dev libfmt-dev libxxhash-dev libcli11-dev zlib1g-dev libutf8proc-dev
  libminizip-dev libexpat1-dev
  libgtest-dev libgmock-dev
)
# shellcheck source=tools/build_jobs
source "$root/tools/build_jobs"

# apt reads the machine's sources, but keeps its own state, in which no package is installed.
arm64_apt() {
  apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "Dir::State=$folder/apt" \
    -o "Dir::State::status=$folder/apt/status" -o "Dir::Cache=$folder/apt" "$@"
}

unpack_libraries() {
  local package link
  rm -rf "$folder/apt" "$system"
  mkdir -p "$folder"/apt/{lists,archives}/partial
  touch "$folder/apt/status"
  # A source that fails does no harm, unless it has one of the libraries. Then the next command fails.
  arm64_apt update || true
  arm64_apt install --download-only --no-install-recommends "${libraries[@]}"
  for package in "$folder"/apt/archives/*.deb; do dpkg-deb --extract "$package" "$system"; done
  # An absolute link would lead to the machine's own files.
  find "$system" -lname '/*' | while read -r link; do ln -sfnr "$system$(readlink "$link")" "$link"; done
  rm -rf "$folder/apt"
  echo "${libraries[*]}" >"$system/unpacked"
}

[[ -f $system/unpacked && $(<"$system/unpacked") == "${libraries[*]}" ]] || unpack_libraries
[[ -f $folder/build/build.ninja ]] ||
  cmake -S "$root" -B "$folder/build" -G Ninja --log-level=WARNING --toolchain "$root/tests/system/install/arm64_toolchain.cmake" \
    "-DCMAKE_SYSROOT=$system" -DCMAKE_BUILD_TYPE=Release -DSTAKEMINE_WERROR=ON -DBUILD_TESTING=ON -DSTAKEMINE_MPI=OFF \
    -DCMAKE_DISABLE_FIND_PACKAGE_pybind11=ON -DCMAKE_GTEST_DISCOVER_TESTS_DISCOVERY_MODE=PRE_TEST
ninja -C "$folder/build" -k 0 -j "$(build_jobs "$folder/build")" "$@"
