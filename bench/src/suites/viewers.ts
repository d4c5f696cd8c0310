/** What many viewers cost the node that serves them: idle CPU time, memory, and the delivery of one record to all. */
import { readdirSync, readFileSync } from 'node:fs';
import { get } from 'node:http';
import { createClient } from '@mendlog/client';
import { WebSocket } from 'ws';
import { megabytesOf } from '../cluster/process-usage.ts';
import { COUNT, flag, listOf, oneOf } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable, type Row } from '../harness/table.ts';

/** `page` is the socket of `mendlog/browser`, and `forwarded` is that at a gateway. The others are those of standard clients. */
const KINDS = ['page', 'socket', 'events', 'forwarded'] as const;
type Kind = (typeof KINDS)[number];
const INPUT = { partitionId: 'scores' };
const OPENING_MAX = 100;
const RECORDS = 5;

const FLAGS = {
  kind: flag(listOf(oneOf(KINDS)), 'how the viewers connect', { default: KINDS.join(), smoke: 'page' }),
  viewers: flag(COUNT, 'viewers, each with a connection of its own', { default: 10_000, smoke: 20 }),
  seconds: flag(COUNT, 'length of each idle period, and of the pause before it', { default: 30, smoke: 1 }),
};

export default defineSuite(FLAGS, async (run, { kind: kinds, viewers, seconds }) => {
  const rows: Row[] = [];
  for (const kind of kinds) {
    run.progress(`Viewers: ${kind} ...`);
    rows.push({ labels: { kind }, samples: 1, figures: await measure(run, kind, { viewers, seconds }) });
  }
  printTable(`${viewers} viewers at one process, with three nodes:`, rows);
});

async function measure(run: Run, kind: Kind, { viewers, seconds }: { viewers: number; seconds: number }) {
  await using nodes = await run.startNodes();
  await using client = createClient({ nodes: nodes.urls });
  const url = kind === 'forwarded' ? await nodes.startGateway() : nodes.url('node1');
  const pid = nodes.pids[kind === 'forwarded' ? 'gateway' : 'node1'] ?? 0;
  const idleMsPerSecond = async (): Promise<number> => {
    // The garbage of the start is collected first.
    await run.pause(1000 * seconds);
    const before = cpuMs(pid);
    await run.pause(1000 * seconds);
    return (cpuMs(pid) - before) / seconds;
  };
  await client.partition(INPUT.partitionId).append(0);
  const [without, megabytes] = [await idleMsPerSecond(), megabytesOf(pid, 'RssAnon')];

  let events = 0;
  const onError = (why: Error): void => run.stopping.abort(why);
  using open = new DisposableStack();
  const until = async (count: number): Promise<void> => {
    while (events < count) await run.pause(5);
  };
  for (let i = 0; i < viewers; i++) {
    await until(i - OPENING_MAX);
    open.defer(view(url, kind, () => events++, onError));
  }
  await until(viewers);
  const [idle, addedMegabytes] = [await idleMsPerSecond(), megabytesOf(pid, 'RssAnon') - megabytes];

  let [longestMs, isSending] = [0, true];
  const probe = async (): Promise<void> => {
    while (isSending) {
      const before = threadMs(pid, pid);
      await (await fetch(`${url}/livez`, { signal: run.signal })).text();
      longestMs = Math.max(longestMs, threadMs(pid, pid) - before);
    }
  };
  const send = async (): Promise<void> => {
    for (let i = 1; i <= RECORDS; i++) {
      await client.partition(INPUT.partitionId).append(i);
      await until((i + 1) * viewers);
    }
    isSending = false;
  };
  const [before, beganMs] = [cpuMs(pid), performance.now()];
  await Promise.all([probe(), send()]);
  return {
    'idle CPU ms/s, none': without,
    'idle CPU ms/s': idle,
    ratio: idle / without,
    'KB each': (1000 * addedMegabytes) / viewers,
    'CPU ms per record': (cpuMs(pid) - before) / RECORDS,
    'ms per record': (performance.now() - beganMs) / RECORDS,
    'longest probe, CPU ms': longestMs,
  };
}

/** Opens a viewer, and returns the function that closes it. */
function view(url: string, kind: Kind, onEvent: () => void, onError: (why: Error) => void): () => void {
  const receive = (bytes: Buffer): void => {
    if (bytes.includes('"records"')) onEvent();
    else if (bytes.includes('"mendlog"')) onError(new Error(`a viewer was refused: ${bytes}`));
  };
  if (kind === 'events') {
    const address = `${url}/trpc/records.tail?input=${encodeURIComponent(JSON.stringify(INPUT))}`;
    const request = get(address, (response) => response.on('data', receive).on('error', () => {}));
    request.on('error', onError);
    return () => request.destroy();
  }
  const socket = new WebSocket(`${url.replace('http', 'ws')}/trpc${kind === 'socket' ? '' : '?beats=1'}`);
  const subscription = { id: 1, method: 'subscription', params: { path: 'records.tail', input: INPUT } };
  socket
    .on('open', () => socket.send(JSON.stringify(subscription)))
    .on('message', receive)
    .on('error', onError);
  return () => socket.terminate();
}

/** The CPU time of a process. processSeconds() counts ticks, which are too coarse for an idle one. */
function cpuMs(pid: number): number {
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + threadMs(pid, Number(thread)), 0);
}

function threadMs(pid: number, thread: number): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10) / 1e6;
}
