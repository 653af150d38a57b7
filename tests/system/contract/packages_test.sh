#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Makes the packages, and uses them in a bare Debian 12. Needs root, a network, debootstrap and lintian.
#   packages_test.sh [SYSTEM]    SYSTEM is a folder that debootstrap has filled. It is copied, which saves time.
set -euo pipefail
trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR
[[ $EUID -eq 0 ]] && hash debootstrap lintian || exit 77

root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
scratch=$(mktemp -d)
trap 'rm -rf --one-file-system "$scratch"' EXIT
system=$scratch/system
if [[ $# -eq 1 ]]; then cp -a "$1" "$system"; else debootstrap --variant=minbase bookworm "$system" >/dev/null; fi

# Runs a command line in the system: inside USER COMMAND
inside() {
  unshare --mount-proc="$system/proc" chroot --userspec="$1" "$system" \
    env -C /tmp -u PYTHONDONTWRITEBYTECODE HOME=/nonexistent LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive bash -ec "$2"
}
install_package() { inside root "apt-get install -y --no-install-recommends /tmp/$1_*.deb" >/dev/null; }
digest() { sed -n 's/^  "digest": "\(.*\)".*/\1/p'; }

"$root/tools/package" --out "$system/tmp"
cd "$system/tmp"
sha256sum --check SHA256SUMS
lintian --fail-on error ./*.deb
[[ $(stat -c %s stakemine_*.deb) -lt 8000000 ]]
[[ $(dpkg-deb --field stakemine_*.deb Depends) != *mpi* ]]
expected=$("$root/build/release/tools/stakemine/stakemine" run quickstart --json --quiet --out "$scratch/run" | digest)
[[ -n $expected ]]

# The archive comes first, because the system does not have oneTBB and fmt yet.
[[ $(inside nobody 'tar xf *.tar.gz; stakemine-*/bin/stakemine run quickstart --json --quiet' | digest) == "$expected" ]]

SECONDS=0
inside root 'apt-get update' >/dev/null
install_package stakemine
[[ $(inside nobody 'stakemine run quickstart --json --quiet' | digest) == "$expected" ]]
echo "from the package to the first result: $SECONDS s"
[[ $(zcat ../usr/share/man/man1/stakemine.1.gz) == *'stakemine sweep'*'EXIT STATUS'* ]]
[[ $(inside nobody '. /usr/share/bash-completion/completions/stakemine
  COMP_WORDS=(stakemine run quicks) COMP_CWORD=2; _stakemine || true; declare -p COMPREPLY') == *quickstart* ]]

install_package python3-stakemine
[[ $(inside root "python3 -c 'import stakemine; print(stakemine.run(\"quickstart\").digest)'") == "$expected" ]]

dpkg-deb --extract libstakemine-dev_*.deb "$scratch"
cmake -S "$root/tests/system/contract/outside_program" -B "$scratch/outside" -DCMAKE_PREFIX_PATH="$scratch/usr" >/dev/null
cmake --build "$scratch/outside"

inside root 'apt-get purge -y stakemine python3-stakemine' >/dev/null
[[ -z $(find "$system"/{etc,usr,var} -name '*stakemine*') ]]
