/** A consumer process: `consumer-process.ts URL...`. Reports the versions that it handles, and exits with its parent. */
import { createClient } from '@mendlog/client';

process.once('disconnect', () => process.exit());
await createClient({ nodes: process.argv.slice(2) })
  .partition('orders')
  .consume('billing', (records) => process.send?.(records.map(({ version }) => version)), { onError() {} });
