/** `mendlog status`: shows the health of the cluster and the problems of each node. */

import { cursorPages, messageOf } from '@mendlog/core';
import { recoveryWaitOf } from '@mendlog/core/cluster';
import type { Disks, Health } from '@mendlog/node';
import { TRY_AGAIN } from '../common/exit-status.ts';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { restCall } from '../connection/rest-call.ts';
import { counted, shownUrl } from '../terminal/format-numbers.ts';
import { say } from '../terminal/standard-error.ts';
import { type Columns, printRows, sizeCell } from '../terminal/table.ts';
import { safeText } from '../terminal/terminal-text.ts';
import { warnOfLosses } from './losses.ts';
import { warnIfPaused } from './paused-repair.ts';

type NodeHealth = Health['nodes'][number];
type StatusOptions = ClusterOptions & { readonly disk?: boolean };

/** The number of partitions that a terminal shows. Scripts get all of them. */
const LARGEST_SHOWN = { status: 10, disk: 50 };

export async function runStatus(options: StatusOptions, signal: AbortSignal): Promise<number> {
  await using cluster = await connectCluster(options, signal);
  const { health, url } = cluster;
  if (options.disk) await printDisks(url, options, signal);
  else if (options.json) process.stdout.write(`${JSON.stringify(health)}\n`);
  else {
    if (process.stdout.isTTY)
      process.stdout.write(
        `The cluster at ${url} is ${health.status}${health.isRepairPaused ? ', and repair is paused' : ''}.\n`,
      );
    const isSecured = url.startsWith('https:');
    const nodes = health.nodes.map((node) => ({ ...node, url: shownUrl(node.url, isSecured) }));
    const problem = (node: NodeHealth): string => problems(node, nodes).join('; ');
    const kernel = (node: NodeHealth) => node.kernel;
    // Scripts rely on the order of the columns. On a terminal, the longest one is last.
    const lastColumns = process.stdout.isTTY ? { kernel, problem } : { problem, kernel };
    printRows(nodes, { ...COLUMNS, ...lastColumns }, options);
    warnOfLosses(health);
    warnIfPaused(health);
    warnOfTokens(nodes);
    for (const { id, refusedCallers } of nodes) warnOfRefusals(id, refusedCallers);
    warnOfRefusals('the gateway', health.refusedAtGateway);
    for (const { summary, advice } of health.limits ?? []) say(safeText(`${summary}; ${advice}`));
    for (const { task, error } of health.failingGatewayTasks ?? [])
      say(`the gateway's task ${task} keeps failing: ${error}`);
    // The node list needs credentials, and the token derived from the secret is never sent to a remote host without
    // TLS.
    if (nodes.length === 0)
      say(`${health.status}; to list the nodes, use HTTPS or run this command on a node`);
    else if (process.stdout.isTTY) {
      process.stdout.write('\n');
      await printDisks(url, options, signal).catch((thrown: unknown) =>
        say(`the disk usage is unknown: ${messageOf(thrown)}`),
      );
    }
  }
  return health.status === 'DOWN' ? TRY_AGAIN : 0;
}

function warnOfTokens(nodes: readonly NodeHealth[]): void {
  const warn = (count: number, problem: string, named: readonly string[]): void =>
    say(
      `${counted(count, 'token')} ${problem}: ${safeText(named.join(', '))}; replace each, and revoke the old one`,
    );
  const [expiring] = nodes.flatMap(({ expiringTokens }) => expiringTokens ?? []);
  if (expiring !== undefined)
    warn(
      expiring.count,
      'will expire soon',
      expiring.first.map(({ name, expiresAt }) => `${name} at ${expiresAt}`),
    );
  const [wide] = nodes.flatMap(({ tokensWithoutSeparator }) => tokensWithoutSeparator ?? []);
  if (wide !== undefined)
    warn(
      wide.count,
      'may reach other tenants, because the prefix does not end in a separator',
      wide.first.map(({ id, name, prefix }) => `${name} (${id}, prefix ${prefix})`),
    );
}

function warnOfRefusals(where: string, refused: NodeHealth['refusedCallers']): void {
  if (refused === undefined) return;
  const { count, address, advice } = refused;
  const from = address === undefined ? '' : `, the last from ${address}`;
  const line = `${where} has refused ${counted(count, 'call')} without a token or HTTPS${from}; ${advice}`;
  say(safeText(line));
}

const COLUMNS = {
  node: ({ id }: NodeHealth) => id,
  status: ({ status }: NodeHealth) => status,
  url: ({ url }: NodeHealth) => url,
  partitions: ({ partitions }: NodeHealth) => partitions,
  records: ({ records }: NodeHealth) => records,
};

const LINK_PROBLEMS = {
  down: 'cannot connect to',
  silent: 'gets no response from',
  slow: 'has a slow link to',
};

/** Describes a node's problems. The phrases are part of the piped output, which stays the same across releases. */
function problems(node: NodeHealth, nodes: readonly NodeHealth[]): string[] {
  const { withoutVote, clockAheadMs = 0, disk, flushes, threadPool, links = [], failingTasks = [] } = node;
  const { steppedAside, corruptRecords, unappliedZone, awaitedPeers, pausedJobs } = node;
  const clock = clockAheadMs < 0 ? `${-clockAheadMs} ms behind` : `${clockAheadMs} ms ahead`;
  const awaited = recoveryWaitOf(node, nodes).peers.map(({ id, isDown }) => (isDown ? `${id} (down)` : id));
  const isFounding = withoutVote?.isFounding;
  return [
    node.refusal,
    node.isSilent && 'does not answer in time',
    disk !== undefined && `its disk refuses writes: ${disk}`,
    flushes !== undefined && `its disk is ${flushes}`,
    threadPool !== undefined &&
      `its thread pool is full${threadPool === 'stalled' ? ', and writes wait' : ''}`,
    ...links.map(({ to, state }) => state !== 'up' && `${LINK_PROBLEMS[state]} ${to}`),
    awaitedPeers !== undefined && `waits for connections with ${awaitedPeers.join(', ')}`,
    steppedAside !== undefined && `does not coordinate: ${steppedAside}`,
    clockAheadMs !== 0 && `its clock is ${clock}`,
    ...failingTasks.map(({ task, error }) => `its task ${task} keeps failing: ${error.replace(/\s+/g, ' ')}`),
    node.isIndexCorrupt && 'its index is corrupt: restart it',
    corruptRecords !== undefined && `${counted(corruptRecords, 'corrupt record')} to repair`,
    ...(node.heldBack?.first ?? []).map(
      ({ partitionId, consumer }) => `retention of ${partitionId} waits for the consumer ${consumer}`,
    ),
    ...(node.heldByKeys?.first ?? []).map((name) => `retention of ${name} is held back by a live key`),
    node.isApplyingZones && 'holds writes until the zones are in effect',
    unappliedZone !== undefined &&
      `its zone ${unappliedZone} is not in effect: run mendlog cluster set-factor`,
    node.certificateExpiresAt !== undefined &&
      `its certificate expires at ${node.certificateExpiresAt}: renew it`,
    node.isOpen && 'asks nobody for a token',
    withoutVote && !isFounding && `catches up with ${counted(withoutVote.partitions, 'partition')}`,
    awaited.length > 0 && `its ${isFounding ? 'new cluster' : 'recovery'} waits for ${awaited.join(', ')}`,
    isFounding && 'start all peers, or remove from peers any that is gone for good',
    node.isRepairPaused && 'repair is paused',
    pausedJobs !== undefined && `${counted(pausedJobs.count, 'repair job')} paused`,
  ].filter((problem) => typeof problem === 'string');
}

const NODE_COLUMNS: Columns<Disks['nodes'][number]> = {
  node: ({ node }) => node,
  'free disk': ({ diskFreeBytes }) => sizeCell(diskFreeBytes),
  'disk size': ({ diskTotalBytes }) => sizeCell(diskTotalBytes),
  'days left': ({ diskDaysLeft }) => diskDaysLeft?.toFixed(1) ?? '-',
};

const PARTITION_COLUMNS: Columns<Disks['partitions'][number]> = {
  partition: ({ partitionId }) => partitionId,
  'on disk': ({ storedBytes }) => sizeCell(storedBytes),
};

/** The disk part of `mendlog status`: the free space of each node, and the size of each partition. */
async function printDisks(url: string, options: StatusOptions, signal: AbortSignal): Promise<void> {
  const pageAfter = (cursor = '') =>
    restCall<Disks>(`${url}/api/disks?limit=1000&cursor=${cursor}`, { signal });
  const pages = await Array.fromAsync(cursorPages(pageAfter));
  printRows(pages[0]?.nodes ?? [], NODE_COLUMNS, options);
  const partitions = pages.flatMap((page) => page.partitions).sort((a, b) => b.storedBytes - a.storedBytes);
  if (partitions.length === 0) return;
  if (options.json !== true) process.stdout.write('\n');
  const isCut = process.stdout.isTTY && options.json !== true;
  const rest = isCut ? partitions.splice(LARGEST_SHOWN[options.disk ? 'disk' : 'status']) : [];
  printRows(partitions, PARTITION_COLUMNS, options);
  const size = sizeCell(rest.reduce((sum, { storedBytes }) => sum + storedBytes, 0));
  const others = counted(rest.length, 'other partition');
  if (rest.length > 0) process.stdout.write(`and ${size} in ${others}: see mendlog status --disk | less\n`);
}
