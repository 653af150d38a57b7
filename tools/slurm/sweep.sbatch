#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs a sweep on a Slurm cluster: each task of a job array runs one part. FOLDER must be visible on all nodes.
#
#   sbatch --array=1-16 sweep.sbatch SWEEP.json FOLDER      # or --array=0-15
#   stakemine report FOLDER        # when the job has ended, joins the parts
#
# Choose the number of parts so that each takes some minutes, since starting a task takes Slurm about a second. If a node
# dies, Slurm starts its part again, which goes on where it was. To repeat single parts by hand, name the number of parts
# and the parts, which count from 1:
#   PARTS=16 sbatch --array=3,7 sweep.sbatch SWEEP.json FOLDER
#SBATCH --job-name=stakemine
#SBATCH --cpus-per-task=2
#SBATCH --requeue
#SBATCH --open-mode=append
set -euo pipefail
[[ $# -eq 2 && -n ${SLURM_ARRAY_TASK_ID:-} ]] || {
  echo 'usage: sbatch --array=1-PARTS sweep.sbatch SWEEP.json FOLDER' >&2
  exit 2
}
shift_by=$((${SLURM_ARRAY_TASK_MIN:-1} == 0))  # Parts count from 1, and an array may count from 0.
exec "${STAKEMINE:-stakemine}" sweep "$1" --out "$2" --quiet --threads "${SLURM_CPUS_PER_TASK:-1}" \
  --part "$((SLURM_ARRAY_TASK_ID + shift_by))/${PARTS:-$((SLURM_ARRAY_TASK_MAX + shift_by))}"
