/** `mendlog healing`: shows or overrides the rate limit of hint replay and repairs. */
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { printRows } from '../terminal/table.ts';

interface HealingOptions extends ClusterOptions {
  readonly rate?: number;
  readonly reset?: boolean;
}

export async function runHealing(options: HealingOptions, signal: AbortSignal): Promise<void> {
  await using running = await connectCluster(options, signal);
  const { cluster } = running.client;
  const rate = options.reset ? null : options.rate;
  const limit = await (rate === undefined
    ? cluster.healingLimit({ signal })
    : cluster.setHealingLimit(rate, { signal }));
  printRows(
    [limit],
    { 'bytes per second': (row) => row.bytesPerSecondMax || 'no limit', source: (row) => row.source },
    options,
  );
}
