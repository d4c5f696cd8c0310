#!/usr/bin/env bash
# Tests that are too slow for every change: 200 store kills, 500 power cuts, 2,000 random store histories
# checked against an oracle, 20,000 simulated clusters, three real nodes under five minutes of random faults,
# the corruption and restore sweeps, a soak test on small disks, the container image,
# one minute of each fuzz target, and the package under other frameworks
# and runtimes. Takes about an hour. Requires root, Wine, Go, and the tools that .ci/run installs.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root"
cache=${XDG_CACHE_HOME:-$HOME/.cache}/mendlog
export PATH="$PATH:$cache/conda/bin:$cache/rsyslog/bin"
node scripts/bootstrap.cjs build
MENDLOG_CRASH_ROUNDS=${MENDLOG_CRASH_ROUNDS:-200} node node_modules/vitest/vitest.mjs run packages/storage/test/store-crash.slow.test.ts
MENDLOG_MODEL_RUNS=${MENDLOG_MODEL_RUNS:-2000} node node_modules/vitest/vitest.mjs run packages/storage/test/store-model.slow.test.ts --testTimeout=600000
MENDLOG_COMPRESSION_RUNS=${MENDLOG_COMPRESSION_RUNS:-40} node node_modules/vitest/vitest.mjs run compression-model
MENDLOG_POWER_CUTS=${MENDLOG_POWER_CUTS:-500} node node_modules/vitest/vitest.mjs run --config tests/system/vitest.config.ts tests/system/power-cut.test.ts
MENDLOG_SWEEP_SEED=$RANDOM MENDLOG_SWEEP_ROUNDS=${MENDLOG_DAMAGED_STARTS:-500} node node_modules/vitest/vitest.mjs run corruption-sweep
MENDLOG_SWEEP_SEED=$RANDOM MENDLOG_SWEEP_ROUNDS=${MENDLOG_RESTORE_ROUNDS:-20} node node_modules/vitest/vitest.mjs run restore-sweep
MENDLOG_PRUNE_SEEDS=${MENDLOG_PRUNE_SEEDS:-1000} node node_modules/vitest/vitest.mjs run prune-interleavings
MENDLOG_MUTATIONS=all node node_modules/vitest/vitest.mjs run packages/sim/test/mutations.slow.test.ts
seeds=${MENDLOG_SIM_SEEDS:-10000}
node packages/sim/dist/main.js --seeds "$seeds"
for simulation in partitions retention rules search members retries removals consumers blocks refills columns storage; do
  node packages/sim/dist/main.js --simulation "$simulation" --seeds $(((seeds + 4) / 5))
done
# Uses a new seed each time, and prints it with the command to replay it.
node scripts/bootstrap.cjs chaos --seconds "${MENDLOG_CHAOS_SECONDS:-300}"
node scripts/bootstrap.cjs chaos --combined --clients 2 --seconds "${MENDLOG_CHAOS_SECONDS:-300}"
MENDLOG_MIRROR_KILLS=${MENDLOG_MIRROR_KILLS:-100} MENDLOG_MIRROR_SEED=$((RANDOM + 1)) node node_modules/vitest/vitest.mjs run --config tests/system/vitest.config.ts tests/system/mirror.test.ts -t kills
node node_modules/vitest/vitest.mjs run --config tests/system/vitest.long.config.ts
scripts/fuzz.sh 60
