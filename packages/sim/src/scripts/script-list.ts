/**
 * Scripts stage, step by step, the situations that random runs seldom reach. The seed still varies their latencies, and
 * every seed must give a clean run.
 */

import type { World } from '../world/world.ts';
import { ACCEPTOR_SCRIPTS } from './acceptor-scripts.ts';
import { ANTI_ENTROPY_SCRIPTS } from './anti-entropy-scripts.ts';
import { APPEND_SCRIPTS } from './append-scripts.ts';
import { CATALOG_SCRIPTS } from './catalog-scripts.ts';
import { CLEANUP_SCRIPTS } from './cleanup-scripts.ts';
import { CONSUMER_SCRIPTS } from './consumer-scripts.ts';
import { HINT_SCRIPTS } from './hint-scripts.ts';
import { HISTORY_SCRIPTS } from './history-scripts.ts';
import { IDEMPOTENCY_SCRIPTS } from './idempotency-scripts.ts';
import { MEMBERSHIP_SCRIPTS } from './membership-scripts.ts';
import { PURGE_SCRIPTS } from './purge-scripts.ts';
import { READ_SCRIPTS } from './read-scripts.ts';
import { REGISTER_SCRIPTS } from './register-scripts.ts';
import { REGRESSION_SCRIPTS } from './regression-scripts.ts';
import { RETENTION_SCRIPTS } from './retention-scripts.ts';
import { SCAN_SCRIPTS } from './scan-scripts.ts';
import type { Scripts } from './scripted-cluster.ts';
import { SERIAL_SCRIPTS } from './serial-scripts.ts';
import { STORAGE_SCRIPTS } from './storage-scripts.ts';
import { TAIL_SCRIPTS } from './tail-scripts.ts';
import { TOKEN_SCRIPTS } from './token-scripts.ts';
import { WRITE_SCRIPTS } from './write-scripts.ts';

export const SCRIPTS: Scripts = {
  ...WRITE_SCRIPTS,
  ...APPEND_SCRIPTS,
  ...READ_SCRIPTS,
  ...SCAN_SCRIPTS,
  ...HINT_SCRIPTS,
  ...MEMBERSHIP_SCRIPTS,
  ...HISTORY_SCRIPTS,
  ...IDEMPOTENCY_SCRIPTS,
  ...SERIAL_SCRIPTS,
  ...ACCEPTOR_SCRIPTS,
  ...REGISTER_SCRIPTS,
  ...STORAGE_SCRIPTS,
  ...CATALOG_SCRIPTS,
  ...CLEANUP_SCRIPTS,
  ...RETENTION_SCRIPTS,
  ...ANTI_ENTROPY_SCRIPTS,
  ...PURGE_SCRIPTS,
  ...TAIL_SCRIPTS,
  ...CONSUMER_SCRIPTS,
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
