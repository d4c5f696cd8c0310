/** `mendlog cluster`: shows the members, and changes them while the cluster serves. */
import type { Client, MembershipOptions } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { MembershipPlan, MembershipStatus } from '@mendlog/node';
import { readConfig } from '../common/config.ts';
import { readSecret } from '../common/secret.ts';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { proofOf } from '../connection/credentials.ts';
import { expectConfirmation } from '../terminal/confirm-prompt.ts';
import { bytesInWords, counted } from '../terminal/format-numbers.ts';
import { Progress } from '../terminal/progress.ts';
import { say } from '../terminal/standard-error.ts';
import { printResult, printRows } from '../terminal/table.ts';

export interface ChangeCommandOptions extends ClusterOptions {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  /** Bytes per second. */
  readonly rate?: number;
}

type Change = Pick<MembershipOptions, 'add' | 'remove' | 'gone' | 'replicationFactor'>;
type Node = MembershipStatus['nodes'][number];

/** How long node problems must last before they are reported, because joining nodes need a moment to connect. */
const CONNECTING_MS = 2500;

const COLUMNS = {
  node: ({ id }: Node) => id,
  role: ({ role }: Node) => role,
  status: ({ status }: Node) => status,
  url: ({ url }: Node) => url,
  zone: ({ zone }: Node) => zone,
  problem: ({ problem }: Node) => problem,
};

export async function runMembers(options: ClusterOptions, signal: AbortSignal): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  printStatus(await cluster.client.cluster.status({ signal }), options);
}

export async function runAbort(options: ClusterOptions, signal: AbortSignal): Promise<number> {
  await using cluster = await connectCluster(options, signal);
  const status = await cluster.client.cluster.abort({ signal });
  printStatus(status, options);
  if (status.lastChange?.outcome === 'aborted') return 0;
  throw new MendlogError('NOT_FOUND', 'the change was committed before it could be aborted');
}

/** Prints the bearer token derived from the cluster secret. Throws BAD_CONFIG if no secret is given. */
export function runProof({ secretFile, config }: ClusterOptions): number {
  const secret = readSecret(readConfig({ secretFile }, config).secretFile);
  if (secret === undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      'no cluster secret is given: pass --secret-file, or set MENDLOG_CLUSTER_SECRET',
    );
  process.stdout.write(`${proofOf(secret)}\n`);
  return 0;
}

export async function runChange(
  change: Change,
  options: ChangeCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const { client } = cluster;
  const request = { ...change, bytesPerSecond: options.rate, signal };
  const plan = await client.cluster.plan(request);
  if (options.dryRun) {
    printResult(plan, planText(plan), options);
    return;
  }
  say(planText(plan));
  if (options.yes !== true) await expectConfirmation('Go ahead? [y/N] ', signal, { allowsPipedStderr: true });
  printStatus(await changeShowingProgress(client, request), options);
  const removed = [...(change.remove ?? []), ...(change.gone ?? [])];
  if (removed.length === 0) return;
  const { losses = [] } = await client.health();
  const hasOnlyCopy = losses.some(({ setAside }) => setAside.some(({ node }) => removed.includes(node)));
  const next = hasOnlyCopy
    ? 'but keep its data directory, which may have the only copy of records: see mendlog losses'
    : (change.gone ?? []).length > 0
      ? 'and delete its data directory unless you need the writes at ONE or ANY that only it may have'
      : 'and delete its data directory';
  say(`removed ${removed.join(', ')}: stop the process, ${next}`);
}

async function changeShowingProgress(client: Client, request: MembershipOptions): Promise<MembershipStatus> {
  using progress = new Progress('MiB');
  let last = '';
  let healthyMs = performance.now();
  const onProgress = ({ change, nodes }: MembershipStatus): void => {
    if (change === undefined) return;
    const { phase, bytes, copiedBytes } = change;
    const problems = nodes.flatMap(problemOf);
    if (problems.length === 0) healthyMs = performance.now();
    const text = [`phase: ${phase}`, ...(performance.now() - healthyMs > CONNECTING_MS ? problems : [])].join(
      '; ',
    );
    if (text !== last) {
      progress.clear();
      say(last === '' ? `${text}; the change continues if this command is interrupted` : text);
    }
    last = text;
    progress.show(Math.round(copiedBytes / 2 ** 20), bytes === 0 ? 1 : copiedBytes / bytes);
  };
  return await client.cluster.change({ ...request, onProgress });
}

function problemOf({ id, role, status, problem }: Node): string[] {
  if (role === 'gone' || role === 'waiting') return [];
  return status === 'DOWN'
    ? [`waiting for ${id}, which is down`]
    : problem === undefined
      ? []
      : [`${id}: ${problem}`];
}

function planText({ nodes, replicationFactor, bytes, transfers }: MembershipPlan): string {
  const lines = transfers.map(
    (one) => `  ${one.node} receives ${counted(one.partitions, 'partition')}, ${bytesInWords(one.bytes)}`,
  );
  const replicas = counted(Math.min(replicationFactor, nodes.length), 'replica');
  return [
    `members afterwards: ${nodes.join(', ')}, with ${replicas}`,
    `to copy: ${bytesInWords(bytes)}`,
    ...lines,
  ].join('\n');
}

function printStatus(status: MembershipStatus, options: ClusterOptions): void {
  if (options.json) {
    process.stdout.write(`${JSON.stringify(status)}\n`);
    return;
  }
  const { nodes, replicationFactor, change, lastChange } = status;
  printRows(nodes, COLUMNS, options);
  if (change !== undefined)
    say(
      `a change is in phase ${change.phase}: ${bytesInWords(change.copiedBytes)} of ${bytesInWords(change.bytes)} copied` +
        (change.waitsFor.length === 0 ? '' : `, waiting for ${change.waitsFor.join(', ')}`),
    );
  else
    say(
      `replication factor ${replicationFactor}${lastChange ? `; the last change was ${lastChange.outcome}` : ''}`,
    );
}
