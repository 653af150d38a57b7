# SPDX-License-Identifier: Apache-2.0
"""What differs between Open MPI 4 and 5."""

import re
import shlex
import subprocess

VERSION = int(re.search(r"(\d+)\.\d", subprocess.check_output(["mpirun", "--version"], text=True))[1])


def session_variables(folder):
    """Launchers share a folder by default, and one that ends removes it under another that starts."""
    return {"OMPI_MCA_orte_tmpdir_base": str(folder), "PRTE_MCA_prte_tmpdir_base": str(folder)}


def with_second_rank(command):
    """The words before a command that let rank 1 run this one instead. mpirun 5.0.7 crashes on `-n 1 A : -n 1 B`."""
    return ["sh", "-c", f'[ "$OMPI_COMM_WORLD_RANK" != 1 ] || exec {shlex.join(map(str, command))}; exec "$@"', "sh"]


def ranks_named_as_dead(errors):
    """Open MPI 5 kills the other ranks before they can be sure of a death, and names the rank itself."""
    named = re.findall(r"stakemine: rank (\d+) has died", errors)
    if VERSION >= 5 and not named:
        named = re.findall(r"process rank (\d+) with PID", errors)
    return [int(rank) for rank in named]
