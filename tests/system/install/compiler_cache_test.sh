#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Checks that a build with ccache still works after a comment has changed in a precompiled header.
set -euo pipefail

root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
unset CCACHE_DISABLE
export CCACHE_DIR=$scratch/cache

cat >CMakeLists.txt <<CMAKE
cmake_minimum_required(VERSION 3.25)
project(small LANGUAGES CXX)
include("$root/tools/cmake/StakemineCompilerCache.cmake")
add_library(small OBJECT small.cpp)
target_precompile_headers(small PRIVATE row.hpp)
CMAKE
# build WORD: the word is in a comment of the header, and in the code of the source.
build() {
  printf '#pragma once\nstruct Row {};  // %s\n' "$1" >row.hpp
  printf '#include "row.hpp"\nRow %s;\n' "$1" >small.cpp
  touch --date='1 minute ago' row.hpp small.cpp  # ccache does not trust files that are very new.
  rm -f build/CMakeFiles/small.dir/cmake_pch.hxx.gch
  cmake -S . -B build -G Ninja -DCMAKE_UNITY_BUILD=ON >/dev/null
  ninja -C build
}
build before
build after
