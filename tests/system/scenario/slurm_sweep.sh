#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs a sweep in parts under Slurm, and requeues one part.
# The joined tables must equal those of one process. Usage: with_slurm slurm_sweep.sh STAKEMINE SWEEP.SBATCH
set -euo pipefail

export STAKEMINE=$1
batch=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

cat >"$work/network.json" <<'JSON'
{"seed": 3, "rounds": 20, "task": "synthetic", "miners": [{"count": 300, "stake": {"type": "pareto", "minimum": 1, "alpha": 2}}]}
JSON
cat >"$work/sweep.json" <<'JSON'
{"base": "network.json", "metrics": ["virtual_time_s", "/stake/gini"], "repetitions": 5,
 "axes": [{"pointer": "/miners/0/stake/alpha", "range": {"from": 1.5, "to": 3, "count": 40}}]}
JSON
cd "$work"
job=$(sbatch --parsable --array=1-4 --cpus-per-task=1 "$batch" sweep.json parts)
until [[ -d parts/parts/2-of-4 ]]; do sleep 0.05; done
scontrol requeue "${job}_2"
while [[ -n $(squeue --noheader --job "$job" 2>/dev/null) ]]; do sleep 0.5; done

"$STAKEMINE" report parts
"$STAKEMINE" sweep sweep.json --out whole --quiet
cmp parts/summary.csv whole/summary.csv
cmp parts/sweep.csv whole/sweep.csv
echo "equal tables from 4 parts"
