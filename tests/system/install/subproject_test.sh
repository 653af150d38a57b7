#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Uses stakemine through FetchContent, and checks that it leaves the parent project alone.
#   subproject_test.sh [--build]    With --build, it also compiles `core` and runs a program of the parent.
set -euo pipefail
trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR

root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"

# This repository also has the changes that are not committed yet.
git init --quiet source
tar -C "$root" --exclude=node_modules -c CMakeLists.txt docs/examples include python src tools | tar -C source -x
git -C source add --force .
git -C source -c user.name=test -c user.email=test@stakemine.invalid commit --quiet --no-gpg-sign --message=test

cmake -S "$root/tests/system/install/parent" -B build -G Ninja -DCMAKE_EXPORT_COMPILE_COMMANDS=ON --log-level=WARNING \
  -DURL="file://$scratch/source" -DCOMMIT="$(git -C source rev-parse HEAD)"
cache=$(<build/CMakeCache.txt)
[[ $cache == *$'CMAKE_BUILD_TYPE:STRING=\n'* && $cache == *BUILD_TESTING:BOOL=ON* ]]
[[ $cache != *CPACK_SOURCE* && $cache != *CMAKE_UNITY_BUILD* && $cache != *MPI_CXX* ]]
[[ $(ctest --test-dir build --show-only) == *'Total Tests: 0'* ]]
commands=$(ninja -C build -t commands all)
[[ $commands == *libstakemine_experiment.a* && $commands != *-Werror* ]]
[[ $commands != *FetchCharts* && $commands != *libstakemine_report.a* ]]
[[ $(ninja -C build -t commands stakemine_report) == *FetchCharts* ]]
[[ $(ninja -C build -t commands whole | tail -n 1) == *libstakemine_report.a*libstakemine_core.a* ]]
[[ $(ninja -C build -t commands words | grep 'word_count\.cpp\.o -c') == *STAKEMINE_CONFIGS=*/_deps/stakemine-src/configs* ]]
own=$(grep -m 1 'stakemine_core\.dir.* -c' <<<"$commands")
parents=$(grep 'draw\.cpp\.o -c' <<<"$commands")
for option in -O3 -fno-semantic-interposition -ffp-contract=off; do
  [[ $own == *"$option"* && $parents != *"$option"* ]]
done

if [[ ${1:-} == --build ]]; then
  cmake --build build --target draw
  [[ $(build/draw) == 0 ]]
fi
cmake --install build --prefix installed
[[ ! -e installed ]]
