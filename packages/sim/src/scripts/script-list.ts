/**
 * Scripts stage, step by step, the situations that random runs seldom reach. The seed still varies their latencies, and
 * every seed must give a clean run.
 */
import type { World } from '../world/world.js';
import { ANTI_ENTROPY_SCRIPTS } from './anti-entropy-scripts.js';
import { APPEND_SCRIPTS } from './append-scripts.js';
import { CATALOG_SCRIPTS } from './catalog-scripts.js';
import { ERASURE_SCRIPTS } from './erasure-scripts.js';
import { HINT_SCRIPTS } from './hint-scripts.js';
import { HISTORY_SCRIPTS } from './history-scripts.js';
import { IDEMPOTENCY_SCRIPTS } from './idempotency-scripts.js';
import { LATE_PUT_SCRIPTS } from './late-put-scripts.js';
import { MEMBERSHIP_SCRIPTS } from './membership-scripts.js';
import { PURGE_SCRIPTS } from './purge-scripts.js';
import { READ_SCRIPTS } from './read-scripts.js';
import { REGISTER_SCRIPTS } from './register-scripts.js';
import { REGRESSION_SCRIPTS } from './regression-scripts.js';
import { RETENTION_SCRIPTS } from './retention-scripts.js';
import { SCAN_SCRIPTS } from './scan-scripts.js';
import type { Scripts } from './scripted-cluster.js';
import { SERIAL_SCRIPTS } from './serial-scripts.js';
import { STORAGE_SCRIPTS } from './storage-scripts.js';
import { TAIL_SCRIPTS } from './tail-scripts.js';
import { TOKEN_SCRIPTS } from './token-scripts.js';
import { WRITE_SCRIPTS } from './write-scripts.js';

export const SCRIPTS: Scripts = {
  ...WRITE_SCRIPTS,
  ...APPEND_SCRIPTS,
  ...READ_SCRIPTS,
  ...SCAN_SCRIPTS,
  ...HINT_SCRIPTS,
  ...MEMBERSHIP_SCRIPTS,
  ...LATE_PUT_SCRIPTS,
  ...HISTORY_SCRIPTS,
  ...ERASURE_SCRIPTS,
  ...IDEMPOTENCY_SCRIPTS,
  ...SERIAL_SCRIPTS,
  ...REGISTER_SCRIPTS,
  ...STORAGE_SCRIPTS,
  ...CATALOG_SCRIPTS,
  ...RETENTION_SCRIPTS,
  ...ANTI_ENTROPY_SCRIPTS,
  ...PURGE_SCRIPTS,
  ...TAIL_SCRIPTS,
  ...TOKEN_SCRIPTS,
  ...REGRESSION_SCRIPTS,
};

/**
 * Runs a script. If it throws, its situation did not occur, which is reported as a violation of `script`: that fails
 * the run, and never counts as finding a planted bug.
 */
export async function runScript(world: World, name: string): Promise<void> {
  try {
    const script = SCRIPTS[name];
    if (script === undefined) throw new TypeError(`there is no script "${name}"`);
    await script(world);
  } catch (error) {
    world.violated('script', `${error instanceof Error ? error.stack : error}`);
  }
}
