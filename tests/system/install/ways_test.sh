#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Installs the committed sources in one way, outside the checkout, and compares the quickstart's digest with PROGRAM's.
#   ways_test.sh conda|debian-13|fetch-content|git|sdist PROGRAM
# conda needs micromamba. debian-13 needs root and debootstrap. git and sdist need the Debian packages of
# `tools/bootstrap`, and python3-venv. Status 77 means that one of these is missing.
set -Eeuo pipefail
trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR

root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
way=$1
program=$(realpath "$2")
scratch=$(mktemp -d)
trap 'rm -rf --one-file-system "$scratch"' EXIT
cd "$scratch"

digest_of() { "$@" quickstart --json --quiet | sed -n 's/^  "digest": "\(.*\)".*/\1/p'; }
expected=$(digest_of "$program" run)
[[ -n $expected ]]
commit=$(git -C "$root" rev-parse HEAD)

# Installs with the pip of an environment, and tries its command and its module: try_pip ENVIRONMENT REQUIREMENT
try_pip() {
  "$1/bin/python" -m pip install --no-index "$2"
  [[ $(digest_of "$1/bin/stakemine" run) == "$expected" ]]
  [[ $("$1/bin/python" -c 'import stakemine; print(stakemine.run("quickstart").digest)') == "$expected" ]]
}

case $way in
  conda)
    hash micromamba || exit 77
    micromamba create --yes --quiet --prefix "$scratch/conda" --file "$root/environment.yml"
    export PATH=$scratch/conda/bin:$PATH
    git clone --quiet "$root" clone
    git -C clone checkout --quiet "$commit"
    [[ $(digest_of clone/tools/run) == "$expected" ]]
    try_pip conda ./clone
    ;;
  debian-13)
    [[ $EUID -eq 0 ]] && hash debootstrap || exit 77
    debootstrap --variant=minbase trixie system >/dev/null
    "$root/tools/package" --out system/tmp
    inside() { unshare --mount-proc=system/proc chroot system env -C /tmp DEBIAN_FRONTEND=noninteractive "$@"; }
    inside bash -ec 'apt-get update && apt-get install -y --no-install-recommends ./stakemine_*.deb' >/dev/null
    [[ $(digest_of inside stakemine run) == "$expected" ]]
    ;;
  fetch-content)
    cmake -S "$root/tests/system/install/parent" -B build -G Ninja -DURL="file://$root" -DCOMMIT="$commit"
    cmake --build build --parallel "$(nproc)" --target all words
    [[ $(cd build && ./simulate) == "$expected" ]]
    echo 'to be or not to be' >book.txt
    echo '{"seed": 1, "rounds": 1, "miners": [{"count": 3}]}' >network.json
    build/words run network.json --quiet --out counted
    [[ $(tr -d ' \n' <counted/state.json) == '{"be":2,"not":1,"or":1,"to":2}' ]]
    ;;
  git)
    /usr/bin/python3 -m venv --system-site-packages venv || exit 77
    try_pip venv "git+file://$root@$commit"
    ;;
  sdist)
    /usr/bin/python3 -m venv --system-site-packages venv || exit 77
    PYTHONPATH=$root/tools/python venv/bin/python -B -c 'import build_wheel_with_cmake as b; b.build_sdist(".")'
    try_pip venv ./stakemine-*.tar.gz
    ;;
  *) exit 2 ;;
esac
echo "$way: digest $expected"
