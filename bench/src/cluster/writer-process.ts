/**
 * A writer process: `writer-process.ts LOAD CHECKOUT`, with a WriterLoad as JSON. Runs a closed
 * loop, reports its calls to writer-processes.ts, and exits on SIGTERM or when the parent disconnects.
 */
import { ClosedLoop } from '../load/closed-loop.ts';
import { LoadClients } from '../load/load-clients.ts';
import { beginMode } from '../load/modes.ts';
import { importMendlog } from './checkout.ts';
import type { WriterLoad, WriterReport } from './writer-processes.ts';

const REPORT_MS = 50;

process.once('disconnect', () => process.exit());
const load: WriterLoad = JSON.parse(process.argv[2] ?? '{}');
const call = await beginMode(
  load.mode,
  new LoadClients(await importMendlog(process.argv[3]), load.urls, load),
);

const latenciesMs: number[] = [];
const loop = new ClosedLoop(call, load.outstanding, load.turn);
loop.onLatency = (latencyMs) => latenciesMs.push(latencyMs);
setInterval(() => {
  const report: WriterReport = {
    latenciesMs: new Float64Array(latenciesMs.splice(0)),
    errors: [...loop.errors],
  };
  loop.errors.clear();
  process.send?.(report);
}, REPORT_MS);
await loop.run();
