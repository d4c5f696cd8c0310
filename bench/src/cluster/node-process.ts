/**
 * A node process: `node-process.ts OPTIONS [CHECKOUT]`, with the options of createNode as JSON.
 * Reports readiness or its startup error, and exits on SIGTERM or when the parent disconnects.
 */
import type { NodeOptions } from '@mendlog/node';
import { importServer } from './checkout.ts';

const { createNode } = await importServer(process.argv[3]);
const options: NodeOptions = JSON.parse(process.argv[2] ?? '{}');
const stopped = new Promise<void>((resolve) => {
  process.once('SIGTERM', resolve);
  process.once('disconnect', resolve);
});

try {
  await using _node = await createNode(options);
  process.send?.('');
  await stopped;
} catch (thrown) {
  process.send?.(Error.isError(thrown) ? thrown.message : String(thrown));
  process.exitCode = 1;
}
if (process.connected) process.disconnect?.();
