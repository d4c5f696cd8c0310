/**
 * Each client is a process that lives for the whole run, so it stays warm and has its own heap. In either
 * language it prints a line once connected, then replies to each line of JSON with one line.
 */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { inKit } from './kits.ts';
import type { Processes } from './processes.ts';
import type { Counted, Load } from './results.ts';
import type { Client, Target } from './system.ts';

const CLIENT_PROCESS = fileURLToPath(new URL('./client-process.ts', import.meta.url));
const LATE_MS_MAX = 120_000;

export interface Order {
  readonly load: Load;
  /** Time under load before the window starts. */
  readonly settlingMs: number;
  readonly windowMs: number;
}

export type Measure = (order: Order) => Promise<Counted>;

export async function startClient(
  { name, language }: Client,
  { systemId, target, processes }: { systemId: string; target: Target; processes: Processes },
): Promise<Measure> {
  const { stopping } = processes;
  const args = [systemId, JSON.stringify(target)];
  const child =
    language === 'Go'
      ? processes.start(inKit('go', 'bin/load'), args)
      : processes.start(process.execPath, [CLIENT_PROCESS, ...args]);
  child.stderr.on('data', (text) => process.stderr.write(text));
  const lines = createInterface(child.stdout);
  const nextLine = async (dueMs: number): Promise<string> => {
    const timer = setTimeout(
      () => stopping.abort(new Error(`${name} is not responding`)),
      dueMs + LATE_MS_MAX,
    );
    const [line] = await once(lines, 'line', { signal: stopping.signal }).finally(() => clearTimeout(timer));
    return line;
  };
  await nextLine(0);
  return async (order) => {
    child.stdin.write(`${JSON.stringify(order)}\n`);
    return JSON.parse(await nextLine(order.settlingMs + order.windowMs));
  };
}
