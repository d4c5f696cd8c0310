/**
 * All that this release does for the nodes, gateways and clients of the previous one, ff76e69, and its refusal of older
 * ones. Each release rewrites this file. Both speak the same protocol versions (protocol.ts). Its clients also
 * call `relay.nodes`, which nothing else does. Its nodes fetch
 * and serve only whole catalogs, with `peer.catalog` (catalog-sync.ts), and take the steps of partition
 * changes one by one (shared-requests.ts). Pages cannot import this file, so packages/browser/src/tail.ts has two
 * cases of its own.
 */
import { MendlogError, toMendlogError } from '@mendlog/core';
import { type Cursor, passedTo } from './tail/cursor.ts';

/** Counts the releases. Heartbeats carry it in both directions, and ff76e69, which is 8, refuses one without it. */
export const RELEASE = 9;

/**
 * Whether the sender of a heartbeat runs ff76e69. That would miss an idempotency key that is stored under a token's
 * principal, and refuse a cursor as the ID of a JSON tail's event. It executes an append with a key on the coordinator of
 * the append's partition. It also checks no ballot, so the owners of serial partitions then confirm theirs (proposer.ts),
 * and take over without its promise (promises.ts).
 */
export function runsPreviousRelease({ release = 0 }: { readonly release?: number | undefined }): boolean {
  return release < RELEASE;
}

/** Whether a server of ff76e69 lacks a call. A tail then waits for an upgraded one, as in an outage. */
export function isUnknownCall({ code }: MendlogError): boolean {
  return code === 'NOT_FOUND';
}

/** Explains why a reader waits, if the server lacks its call. Returns other errors as they are. */
export function explainedPause(cause: MendlogError): MendlogError {
  if (!isUnknownCall(cause)) return cause;
  return new MendlogError('UNAVAILABLE', 'the node runs an earlier release: finish the upgrade', { cause });
}

/**
 * Returns an event ID that a page can also take to a server of ff76e69. That reads it as a cursor whose store is lost, and
 * goes back to its counter and time. This release reads `text`.
 */
export function compatibleEventId(text: string, cursor: Cursor, sinceMs: number | undefined): string {
  const [counter, { timeMs = 0, trimmedTo, purgedTo }] = [passedTo(cursor), cursor];
  const place = { node: '', storeId: '', arrival: 0, ordinal: 0, others: [] };
  const marks = { lowWater: counter, seenTo: counter, lowWaterMs: timeMs, trimmedTo, purgedTo, sinceMs };
  return Buffer.from(JSON.stringify({ ...place, ...marks, text })).toString('base64url');
}

/** Returns the cursor in an event ID: a text, or an object of ff76e69. Throws if there is none. */
export function cursorInEventId(id: string): unknown {
  if (id.includes('.')) return id;
  const old = JSON.parse(Buffer.from(id, 'base64url').toString());
  return old.text ?? old;
}

const READER_CALLS = /^(leases\.\w+|(batches|relay)\.(tail|tailEnd)|relay\.heads)$/;

/** Returns the error for a call with which ff76e69 tails or consumes. It retries that one, and so loses nothing. */
export function refusalOfCall(path: string): MendlogError | undefined {
  if (!READER_CALLS.test(path)) return undefined;
  return new MendlogError(
    'UNAVAILABLE',
    'this node serves tails and consumers only to its own release: upgrade the client',
  );
}

/**
 * Resolves a call that ff76e69 lacks to undefined. For `snapshotPage`, a node then reads the page itself, and a gateway
 * reads an ordinary one. For `whole`, a backup reads the partition in pages.
 * For `differingRoots`, a node lists all roots.
 */
export function unlessUnknownCall(thrown: unknown): undefined {
  if (!isUnknownCall(toMendlogError(thrown))) throw thrown;
}

/** Matches a caller's offer or a server's refusal whose latest protocol version, which comes first, is below 11. */
const OLDER_PROTOCOLS = /^(this endpoint \w+ )?mendlog\.([1-9]|10)\b/;

/** Returns the refusal of a caller or server, `who`, if the protocol versions that it lists are too old. */
export function refusalOfProtocols(listed: string, who: string): MendlogError | undefined {
  if (!OLDER_PROTOCOLS.test(listed)) return undefined;
  const why = `${who} runs a release before ff76e69, which does not work with later ones: upgrade it (docs/upgrade.md)`;
  return new MendlogError('UNREACHABLE', why, { details: { refused: 'release' } });
}

/**
 * Makes a call that ff76e69 lacks on one server after another, until one knows it. Resolves to undefined if none does.
 * `pickOther` returns a server that was tried if there is no other.
 */
export async function callUpgraded<Server, Result>(
  first: Server,
  pickOther: (tried: readonly Server[]) => Server | undefined,
  send: (server: Server) => Promise<Result>,
): Promise<Result | undefined> {
  const tried: Server[] = [];
  for (let server: Server | undefined = first; server && !tried.includes(server); server = pickOther(tried)) {
    try {
      return await send(server);
    } catch (thrown) {
      unlessUnknownCall(thrown);
      tried.push(server);
    }
  }
  return undefined;
}
