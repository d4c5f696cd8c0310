/** The demo scenario: write, search, kill a node, search again, keep writing, drop hints, restart, replay, repair and verify. */
import { isDeepStrictEqual } from 'node:util';
import { type Client, MendlogError } from '@mendlog/client';
import type { ClusterProcesses } from '../local-cluster/cluster-processes.ts';
import { GatewayApi } from '../local-cluster/gateway-api.ts';
import { WriteTracker } from '../local-cluster/write-tracker.ts';
import { counted } from '../terminal/format-numbers.ts';
import type { MessagePrinter } from '../terminal/message-printer.ts';
import type { InputFile } from './input.ts';

export interface StoryResult {
  readonly written: number;
  readonly acknowledged: number;
  readonly killedNode: string;
  readonly hintsStored: number;
  readonly hintsDropped: number;
  readonly hintsReplayed: number;
  readonly missingBeforeRepair: number;
  readonly repairedByAntiEntropy: number;
  readonly missingAfterHeal: number;
  readonly roots: Readonly<Record<string, string>>;
  readonly equal: boolean;
  readonly seconds: number;
}

export interface Stage {
  readonly cluster: ClusterProcesses;
  readonly client: Client;
  readonly files: readonly InputFile[];
  readonly printer: MessagePrinter;
  readonly signal: AbortSignal;
}

const VICTIM = 'node3';
const SHARE_BEFORE_KILL = 0.6;
const SHARE_OF_HINTS_DROPPED = 0.5;

export async function runScenario({ cluster, client, files, printer, signal }: Stage): Promise<StoryResult> {
  const startedMs = performance.now();
  const lines = files.reduce((sum, file) => sum + file.lines.length, 0);
  const api = new GatewayApi(cluster.gatewayUrl, signal);
  const written = new WriteTracker(client);

  await api.waitForHealth('UP');
  const existing = await api.partitionNames();
  const duplicate = files.find(({ partition }) => existing.has(partition));
  if (duplicate !== undefined) {
    throw new MendlogError(
      'BAD_REQUEST',
      `the data directory already contains ${duplicate.partition} from an earlier run: choose another with --data`,
    );
  }
  printer.say(
    `Nodes: ${Object.entries(cluster.nodeUrls)
      .map(([id, url]) => `${id} ${url}`)
      .join(', ')}; gateway ${cluster.gatewayUrl}`,
  );
  printer.say(`Input: ${counted(lines, 'line')} from ${files.map(({ path }) => path).join(', ')}`);

  const write = async (from: number, to: number) => {
    const beganMs = performance.now();
    const done = await written.write(files, from, to, (n) => printer.progress(`${n} lines acknowledged`));
    const seconds = (performance.now() - beganMs) / 1000;
    return `${counted(done, 'line')} acknowledged at QUORUM in ${seconds.toFixed(2)} s (${Math.round(done / seconds)} lines/s, each flushed on at least two nodes)`;
  };

  // Otherwise the cluster would repair itself before the demo could show what is missing.
  await api.pauseAntiEntropy();
  printer.say(`1. ${await write(0, SHARE_BEFORE_KILL)}`);
  const query = sampleQuery(files, SHARE_BEFORE_KILL);
  const before = await searchAnswer(client, query, signal);
  printer.say(`   search for "${query}": ${counted(before.total, 'record')}`);
  await cluster.kill(VICTIM);
  printer.say(`2. ${VICTIM} killed with SIGKILL; writes continue`);
  const after = await searchAnswer(client, query, signal);
  if (!isDeepStrictEqual(before, after))
    throw new MendlogError('INTERNAL', `the search for ${query} gave a different answer without ${VICTIM}`);
  printer.say(`   search for "${query}" without ${VICTIM}: the same ${counted(after.total, 'record')}`);
  printer.say(`   ${await write(SHARE_BEFORE_KILL, 1)}`);

  const pending = await api.waitForStableHints();
  const dropped = await api.dropHints(VICTIM, SHARE_OF_HINTS_DROPPED);
  printer.say(
    `3. ${counted(pending, 'hint')} kept for ${VICTIM}; ${dropped} of them thrown away, so that hints alone cannot heal`,
  );

  await cluster.startNode(VICTIM);
  await api.waitForHealth('UP');
  await api.pauseAntiEntropy();
  const hints = await api.waitUntilHintsAreReplayed((left) => printer.progress(`${left} hints pending`));
  printer.say(`4. ${VICTIM} is back: ${counted(hints.replayed, 'hint')} replayed`);

  const missing = await api.missingOn(VICTIM);
  printer.say(`5. digests compared: ${VICTIM} lacks exactly ${counted(missing, 'record')}`);
  const repairedBefore = performance.now();
  const jobs = await api.reconcile((left) => printer.progress(`${left} jobs pending`));
  const repaired = jobs.reduce((sum, job) => sum + job.recordsRepaired, 0);
  const bytes = jobs.reduce((sum, job) => sum + job.bytesSent + job.bytesReceived, 0);
  printer.say(
    `6. anti-entropy: ${counted(repaired, 'record')} streamed by ${counted(jobs.length, 'job')}, ${bytes} bytes in all, ${((performance.now() - repairedBefore) / 1000).toFixed(2)} s`,
  );

  const roots = await api.roots();
  const equal = Object.keys(roots).length === 3 && new Set(Object.values(roots)).size === 1;
  for (const [nodeId, root] of Object.entries(roots)) printer.say(`   ${nodeId} root ${root}`);
  printer.say(equal ? '7. the roots of the three nodes are equal' : '7. the roots DIFFER');

  const comparison = await written.compare((n) => printer.progress(`${n} records read back`));
  const missingAfterHeal = comparison.missing + comparison.altered + comparison.unexpected;
  printer.say(
    `8. ${counted(comparison.read, 'record')} read back at QUORUM: ${comparison.missing} missing, ${comparison.altered} altered, ${comparison.unexpected} never written`,
  );

  return {
    written: lines,
    acknowledged: written.acknowledged,
    killedNode: VICTIM,
    hintsStored: hints.stored,
    hintsDropped: dropped,
    hintsReplayed: hints.replayed,
    missingBeforeRepair: missing,
    repairedByAntiEntropy: repaired,
    missingAfterHeal,
    roots,
    equal,
    seconds: Math.round(performance.now() - startedMs) / 1000,
  };
}

interface SearchAnswer {
  readonly total: number;
  /** Partition and version of the newest matches. */
  readonly newest: readonly string[];
}

const COMPARED_MAX = 1000;
const SAMPLED_LINES_MAX = 1000;

/**
 * Chooses a query that matches the start of the input: `error` if those lines contain it, otherwise their first word of
 * 4 to 20 letters between spaces or quotes, otherwise `*`. It must give the same answer after a node is killed.
 */
function sampleQuery(files: readonly InputFile[], share: number): string {
  const lines = files.flatMap(({ lines }) =>
    lines.slice(0, Math.min(Math.round(lines.length * share), SAMPLED_LINES_MAX)),
  );
  const texts = lines.map((line) => Buffer.from(line.subarray(0, 1000)).toString());
  if (texts.some((text) => /\berror\b/i.test(text))) return 'error';
  return /(?<=[ "])[a-z]{4,20}(?=[ "])/i.exec(texts.join('\n'))?.[0] ?? '*';
}

async function searchAnswer(client: Client, query: string, signal: AbortSignal): Promise<SearchAnswer> {
  const { rows } = await client.query('*', `${query} | stats count() as total`, { signal });
  const newest: string[] = [];
  for await (const { partition, version } of client.search('*', query, { limit: COMPARED_MAX, signal }))
    newest.push(`${partition} ${version}`);
  return { total: Number(rows[0]?.total ?? 0), newest };
}
