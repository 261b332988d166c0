#!/usr/bin/env bash
#SBATCH --job-name=simrun-sweep
#SBATCH --ntasks=1
#SBATCH --cpus-per-task=1
#SBATCH --output=%x-%A_%a.log
# A sweep as a Slurm job array, from the folder in which it was planned:
#   simrun sweep plan scenarios/peak.json --vary cdn.edge.disk=4TB,8TB --replications 20 --out reports/disks
#   scripts/slurm/sweep.sbatch reports/disks [SBATCH-OPTION...]
#   simrun sweep collect reports/disks
# Lines whose results stand are left at once, so the same array can be submitted again after a failure. SIMRUN names
# the executable where it is not on the path.
#
# Called directly, the script submits itself as arrays no larger than the cluster's MaxArraySize. To submit one array
# yourself: `sbatch --array=1-N scripts/slurm/sweep.sbatch DIR [OFFSET]`, where task K runs line OFFSET + K.
set -euo pipefail
sweep=${1:?usage: sweep.sbatch DIR [SBATCH-OPTION...]}
if [ -n "${SLURM_ARRAY_TASK_ID:-}" ]; then
  exec "${SIMRUN:-simrun}" run --from "$sweep/design.txt" --line "$((${2:-0} + SLURM_ARRAY_TASK_ID))"
fi

lines=$(grep -c '[^[:space:]]' "$sweep/design.txt")
# The largest index is MaxArraySize - 1, and max_array_tasks may limit an array further.
config=$(scontrol show config)
size=$(awk '$1 == "MaxArraySize" { print $3 - 1 }' <<< "$config")
[[ $config =~ max_array_tasks=([0-9]+) ]] && size=$((BASH_REMATCH[1] < size ? BASH_REMATCH[1] : size))
[ "${size:-0}" -ge 1 ] || { echo "this cluster does not allow job arrays (MaxArraySize)" >&2; exit 1; }
for ((offset = 0; offset < lines; offset += size)); do
  sbatch "${@:2}" --array="1-$((lines - offset < size ? lines - offset : size))" "$0" "$sweep" "$offset"
done
