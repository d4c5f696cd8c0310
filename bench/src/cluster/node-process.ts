/**
 * A node process of the cluster benchmark: `node-process.js OPTIONS`, with the options of createNode as JSON.
 * Reports readiness or its startup error, and exits on SIGTERM or when the parent disconnects.
 * With MENDLOG_BENCH_ENGINE=blocks it runs on the block store.
 */
import { toMendlogError } from '@mendlog/core';
import { clusterSecret, createNode, letHeapGrow, type NodeOptions } from '@mendlog/node';
import { ENGINES } from '../storage/engines.js';

const options: NodeOptions = JSON.parse(process.argv[2] ?? '{}');
const stopped = new Promise<void>((resolve) => {
  process.once('SIGTERM', resolve);
  process.once('disconnect', resolve);
});

try {
  // As `mendlog serve` does.
  letHeapGrow();
  const { dataDir = '', ...rest } = options;
  const secret = clusterSecret(options.secret, '127.0.0.1');
  const store =
    process.env.MENDLOG_BENCH_ENGINE === 'blocks' ? ENGINES.blocks(dataDir, secret).store : undefined;
  await using _store = store && { [Symbol.asyncDispose]: () => store.close() };
  await using _node = await createNode(store === undefined ? options : { ...rest, store });
  process.send?.('');
  await stopped;
} catch (thrown) {
  process.send?.(toMendlogError(thrown).message);
  process.exitCode = 1;
}
if (process.connected) process.disconnect();
