/** Reads a serial partition as REST, tRPC and browsers do: in pages of a snapshot that the nodes serve. */
import type { Client } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import {
  decodeItems,
  frameIsTombstone,
  ORIGIN_LOWEST,
  parseRecordId,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import type { SnapshotPage } from '@mendlog/node/internal';

interface Pages {
  readonly limit: number;
  /** Lists the keys after this one, instead of scanning. */
  readonly keys?: { readonly after: string | undefined } | undefined;
  readonly reverse?: boolean;
}

/** Yields the live records. Each page is requested only once the one before it has been taken. */
export async function* snapshotFrames(
  client: Client,
  partition: string,
  { limit, keys, reverse = false }: Pages,
): AsyncGenerator<Uint8Array> {
  let page: SnapshotPage | undefined;
  do {
    const { snapshot, next } = page ?? {};
    const start = !keys &&
      next && { [reverse ? 'to' : 'from']: { origin: ORIGIN_LOWEST, ...parseRecordId(next) } };
    const range = keys
      ? { keys: { prefix: '', after: next ?? keys.after, limit } }
      : { versions: { from: VERSION_LOWEST, to: VERSION_HIGHEST, ...start, limit, descending: reverse } };
    page = await poolOf(client).read(partition, ({ call }) =>
      call.transfer.snapshotPage.query({ partition, snapshot, ...range, level: 'QUORUM' }),
    );
    if (page !== undefined) yield* decodeItems(page.packed).filter((frame) => !frameIsTombstone(frame));
  } while (page?.next !== undefined);
}
