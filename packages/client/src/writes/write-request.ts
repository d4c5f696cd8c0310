/**
 * The wire form of a request's runs, and of their outcomes. A serial partition's writes of every kind take the same
 * call, so that they arrive in the order of sending.
 */
import { groupValues, MendlogError, packedRunsBytes, packRuns } from '@mendlog/core';
import type { CallOptions } from '@mendlog/transport/calls';
import type { NodeConnection } from '../connections/pick-and-pool-nodes.ts';
import type { SentGroup } from './head-limits.ts';
import {
  acquireBuffer,
  isSameLevel,
  releaseBuffer,
  type Stored,
  type WriteHow,
  type WriteRun,
} from './write-run.ts';

export type Outcome = Stored | MendlogError;

/** Runs of one partition that are stored as a unit, with consecutive counters. */
export interface WriteUnit {
  readonly partition: string;
  readonly runs: WriteRun[];
  readonly how: WriteHow;
  readonly floor: number;
  readonly group: SentGroup;
}

type PackedOutcomes = Awaited<ReturnType<NodeConnection['call']['batches']['write']['mutate']>>;

/** Divides a group into units. A run that has conditions, or whose result may be that of an earlier send, is alone. */
export function unitsOf(group: SentGroup): WriteUnit[] {
  const units: WriteUnit[] = [];
  let open: WriteUnit | undefined;
  for (const run of group.runs) {
    const isAlone = run.atomic !== undefined || run.needsLookup;
    if (open === undefined || isAlone || !isSameLevel(run.how, open.how)) {
      // A floor above the head would make `ifHead` false.
      const floor = run.atomic?.ifHead !== undefined && !run.hasPutKeys ? 0 : group.floor;
      open = { partition: group.partition, runs: [run], how: run.how, floor, group };
      units.push(open);
    } else open.runs.push(run);
    if (isAlone) open = undefined;
  }
  return units;
}

/** Sends units whose settings are alike, and resolves to the outcome of each. */
export async function sendUnits(
  { call: { batches } }: NodeConnection,
  units: readonly WriteUnit[],
  { slowNode, ...options }: CallOptions & { readonly slowNode: string | undefined },
): Promise<Outcome[]> {
  const { level: consistency, order, isSerial } = (units[0] as WriteUnit).how;
  const buffer = acquireBuffer(packedRunsBytes(units));
  const packed = packRuns(units, buffer);
  if (isSerial) {
    const writes = units.map(({ runs, how: { level }, group: { headMax } }) => ({
      ...runs[0]?.atomic,
      ...(headMax > 0 && { headMax }),
      ...(level !== undefined && { consistency: level }),
    }));
    const outcomes = await batches.writeAll.mutate({ packed, writes }, options);
    releaseBuffer(buffer);
    return outcomes.map((one) =>
      one.ok
        ? { counter: one.firstCounter, origin: one.origin, acks: one.acks, isRepeat: one.isRepeat }
        : MendlogError.fromShape(one.error),
    );
  }
  const turns: number[] = [];
  for (const { runs } of units) {
    const place = runs.find((run) => run.place !== undefined)?.place;
    turns.push(place?.turn ?? 0, place?.follows ?? 0);
  }
  const input = {
    packed,
    consistency,
    order,
    ...(slowNode && { slowNode }),
    ...(units.some(({ group }) => group.headMax > 0) && {
      headsMax: units.map(({ group }) => group.headMax),
    }),
    ...(turns.some((turn) => turn > 0) && { turns }),
  };
  const response = await batches.write.mutate(input, options);
  releaseBuffer(buffer);
  return outcomesIn(response);
}

export function outcomesIn({ counters, acks, origins, originOf, refused }: PackedOutcomes): Outcome[] {
  const outcomes = counters.map(
    (counter, i): Outcome => ({ counter, origin: origins[originOf[i] ?? 0] ?? '', acks: acks[i] ?? 0 }),
  );
  for (const [i, refusal] of refused) outcomes[i] = MendlogError.fromShape(refusal);
  return outcomes;
}

/** The maximum number of requests for a batch. The last one takes whatever is left, and does not fail over. */
export const REQUESTS_MAX = 8;

/**
 * Splits a batch into requests, so that its appends can move to another node while its puts and deletes keep waiting.
 * The requests alternate between the two kinds, and each partition's writes stay in call order. The puts of one key
 * may fall into different requests, so the sender must admit each later request again (put-order.ts).
 *
 * Returns the requests in the order in which they must be sent. `mayReorder` says whether a partition's appends may
 * overtake its puts. A serial partition has one request with appends in flight, so its writes stay together.
 */
export function splitBatch(batch: WriteRun[], mayReorder: (partition: string) => boolean): WriteRun[][] {
  if (batch[0]?.how.isSerial || batch.every(({ isRepeatable }) => isRepeatable === batch[0]?.isRepeatable))
    return [batch];
  // Requests with an even index have the appends.
  const indexes = new Map<WriteRun, number>();
  for (const [partition, runs] of groupValues(batch, (run) => [run.partition, run])) {
    const keepsOrder = !mayReorder(partition);
    let index = 0;
    for (const run of runs) {
      if (!keepsOrder) index = 0;
      if (run.isRepeatable !== (index % 2 === 0)) index++;
      indexes.set(run, index);
    }
    if (index < REQUESTS_MAX) continue;
    // The puts of one key in separate requests wait for each other, which would send only one in each round trip.
    const keys = runs.flatMap((run) => run.putKeys());
    const shared = new Set(keys).size < keys.length ? 1 : REQUESTS_MAX - 1;
    for (const run of runs) if ((indexes.get(run) ?? 0) >= shared) indexes.set(run, REQUESTS_MAX - 1);
  }
  const requests = Array.from({ length: REQUESTS_MAX }, (): WriteRun[] => []);
  for (const run of batch) requests[indexes.get(run) ?? 0]?.push(run);
  return requests.filter(({ length }) => length > 0);
}
