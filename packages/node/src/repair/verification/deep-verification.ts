/** Has all replicas read their bytes (local-scans.ts), and then compares them. One call does a part of the work. */
import { toMendlogError } from '@mendlog/core';
import type { Caller } from '@mendlog/core/quorum';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { ScanProgress, ScanRequest, Verification } from '../../protocol/verification-messages.ts';
import type { DeepScans } from './local-scans.ts';
import { partitionFilter } from './partition-filter.ts';
import type { Verifier } from './verifier.ts';

interface DeepParts extends CommonParts<'runtime' | 'peers'> {
  readonly deepScans: DeepScans;
  readonly verifier: Verifier;
}

interface DeepRequest extends Pick<ScanRequest, 'partitionId' | 'within'> {
  readonly limit: number;
  readonly cursor?: string | undefined;
  readonly bytesPerSecondMax?: number | undefined;
  readonly waitMs?: number | undefined;
}

const BYTES_PER_SECOND = 64 * 1024 * 1024;
/** Well below the timeouts of common HTTP clients and proxies. */
const WAIT_MS = 5000;

/**
 * Advances the replicas' scans for up to `waitMs`. Returns the verification if they have finished, or else their
 * progress and a cursor (`next`) to continue with. Rejects like Verifier.verify() and DeepScans.advance().
 */
export async function verifyDeeply(
  parts: DeepParts,
  request: DeepRequest,
  caller: Caller,
): Promise<Verification> {
  const { runtime, verifier } = parts;
  const { partitionId, within, limit, cursor: id = runtime.randomUUID() } = request;
  const { bytesPerSecondMax = BYTES_PER_SECOND, waitMs = WAIT_MS } = request;
  const selection = { partitionId, limit, includes: partitionFilter(request) };
  const nodes = verifier.nodesOf(selection);
  const [startedMs, startedAt] = [runtime.now(), new Date(runtime.wallMs()).toISOString()];
  let scans: (ScanProgress | undefined)[];
  const isUnfinished = (): boolean => scans.some((scan) => scan?.isDone === false);
  do
    scans = await Promise.all(
      nodes.map((node) => advanceOn(parts, node, { id, partitionId, within, bytesPerSecondMax })),
    );
  while (isUnfinished() && runtime.now() < startedMs + waitMs && !caller.isCancelled);

  const sum = (field: Exclude<keyof ScanProgress, 'isDone'>): number =>
    scans.reduce((total, scan) => total + (scan?.[field] ?? 0), 0);
  const deep = {
    records: sum('records'),
    totalRecords: Math.max(sum('totalRecords'), sum('records')),
    bytes: sum('bytes'),
    corruptRecords: sum('corruptRecords'),
    unreadableRecords: sum('unreadableRecords'),
  };
  if (isUnfinished()) {
    const uncompared = { isEqual: false, total: 0, differing: 0, uncompared: 0, nodes: [], partitions: [] };
    return { ...uncompared, startedAt, durationMs: Math.round(runtime.now() - startedMs), deep, next: id };
  }
  const unread = nodes.filter((_, i) => scans[i] === undefined);
  return { ...(await verifier.verify({ ...selection, unread }, caller)), deep };
}

/** Advances the scan on one node. Resolves to its progress, or to undefined if the node cannot read its bytes now. */
async function advanceOn(
  { peers, deepScans }: DeepParts,
  node: string,
  request: ScanRequest,
): Promise<ScanProgress | undefined> {
  try {
    return await (node === peers.self
      ? deepScans.advance(request)
      : peers.connectionTo(node).call.peer.scanBytes.query(request));
  } catch (thrown) {
    const { code } = toMendlogError(thrown);
    if (code === 'OVERLOADED' || code === 'BAD_REQUEST') throw thrown;
    return undefined;
  }
}
