#!/bin/bash
# A sweep in 20 shards, as a Slurm array. Submit it, and the merge that follows when all shards have finished:
#
#   job=$(sbatch --parsable slurm.sh thesis-init-time --replications 100)
#   sbatch --dependency=afterany:$job --output=merge.log --wrap='etcdsim merge parts --out results'
#
# If shards have failed, merge.log says which. Rerun those: sbatch --array=3,7 slurm.sh ...

#SBATCH --array=1-20
#SBATCH --cpus-per-task=2
#SBATCH --requeue
#SBATCH --output=part-%a.log

of=20 # stays the same when only some of the shards are rerun
part=$SLURM_ARRAY_TASK_ID

exec etcdsim sweep "$@" --shard "$part/$of" --jobs "$SLURM_CPUS_PER_TASK" --out "parts/part-$part" --resume
