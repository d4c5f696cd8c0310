/** Handlers for the calls of backups and restores. */

import { hash } from 'node:crypto';
import {
  allRows,
  codeOf,
  decodeItems,
  encodeItems,
  frameIsEraser,
  isSerialPartition,
  MendlogError,
  rangeOfCounters,
  rowCount,
  rowIndexOf,
  unpackIndexedRows,
} from '@mendlog/core';
import { CLOCKS_APART_MS } from '@mendlog/core/cluster';
import { expectNotBallots } from '@mendlog/core/extensions';
import type { Level } from '@mendlog/core/quorum';
import { compareOutlines } from '@mendlog/query';
import { addToken } from '../../../cluster/tokens/create-revoke.ts';
import type { Handlers } from '../../../protocol/handler-types.ts';
import type { RequestCaller } from '../../../protocol/request-caller.ts';
import { findLost } from '../../../quorum/find-lost.ts';
import { loadFrames } from '../../../quorum/load-frames.ts';
import type { Replica } from '../../../replica/replica-lifecycle.ts';
import type { Segment, transfer } from './procedures.ts';

/** Segments examined per call. */
const WINDOW_SEGMENTS = 1024;
const WHOLE_BYTES_MAX = 64 * 1024;

const digestOf = (rows: Uint8Array): string => hash('sha256', rows);

export function transferOnNode(replica: Replica): Handlers<typeof transfer> {
  const { store, peers, placement, survey, catalog, changes, clocks, tokens, tokenSync, writeTimeoutMs } =
    replica;
  const outlines = async (
    { partition, consistency }: { partition: string; consistency: Level },
    rows: { level: number; range: { from: number; to: number } },
    caller: RequestCaller,
  ) => [...(await survey.outlines({ partition, ...rows }, consistency, caller)).values()];

  const describe: Handlers<typeof transfer>['describe'] = async (input, caller) => {
    const { partition } = input;
    const settledMs = Math.floor(clocks.stampMs()) - writeTimeoutMs - CLOCKS_APART_MS;
    const found = await outlines(input, { level: 1, range: allRows(1) }, caller);
    const [digest, ...others] = found.map(({ rows }) => digestOf(rows));
    const isCurrent = await changes.hasCurrentOptions(partition).catch((thrown: unknown) => {
      // This node could not store the change that it has missed. That must not fail a read on the others.
      if (codeOf(thrown) === 'DISK_FULL' || codeOf(thrown) === 'DISK_FAILED') return false;
      throw thrown;
    });
    if (!isCurrent)
      throw new MendlogError('UNAVAILABLE', `this node has missed a change of the options of ${partition}`);
    return {
      options: catalog.exists(partition) ? catalog.optionsOf(partition) : undefined,
      head: Math.max(...found.map(({ head }) => head)),
      trimmedTo: Math.max(...found.map(({ trimmedTo }) => trimmedTo)),
      purgedTo: Math.max(...found.map(({ purgedTo = 0 }) => purgedTo)),
      settledMs,
      digest: others.every((other) => other === digest) ? digest : undefined,
    };
  };

  return {
    describe,

    async whole(input, caller) {
      const described = await describe(input, caller);
      const { head, trimmedTo, digest } = described;
      const rows = store.rows(input.partition, 1, [allRows(1)]);
      if (digest !== digestOf(rows)) return described;
      const range = rangeOfCounters({ from: trimmedTo + 1, to: head });
      const frames = head > trimmedTo ? store.readRange(input.partition, range, WHOLE_BYTES_MAX).frames : [];
      // The read leaves out what is corrupt or over its limit.
      const counted = [...unpackIndexedRows(rows).values()].reduce((sum, row) => sum + rowCount(row), 0);
      return frames.length === counted
        ? { ...described, packed: encodeItems(input.partition, frames) }
        : described;
    },

    async segments(input, caller) {
      let trimmedTo = 0;
      const rowsFrom = async (counter: number, level: number, count: number): Promise<Segment[]> => {
        const from = rowIndexOf(counter, level);
        const range = { from, to: Math.min(from + count - 1, allRows(level).to) };
        const found = await outlines(input, { level, range }, caller);
        trimmedTo = Math.max(trimmedTo, ...found.map((outline) => outline.trimmedTo));
        return compareOutlines(found, level)
          .map(({ counters, digest }) => ({ ...counters, digest }))
          .sort((a, b) => a.from - b.from);
      };
      // Counters can have large gaps. If a window has no segments, use the next level of the digest tree to find where
      // records continue.
      for (let from = input.from; ;) {
        const segments = await rowsFrom(from, 0, WINDOW_SEGMENTS);
        if (segments.length > 0) return { segments, trimmedTo };
        const start = from;
        const next = (await rowsFrom(from, 1, Number.POSITIVE_INFINITY)).find((row) => row.from > start);
        if (next === undefined) return { segments, trimmedTo };
        from = next.from;
      }
    },

    lastRecords: (request, caller) => replica.serial().lastRecords(request, caller),
    snapshotPage: (request, caller) => replica.serial().snapshotPage(request, caller),
    lost: ({ partition, range }) => findLost(replica, partition, range),
    founders: () => replica.lineage.cluster?.founders ?? [],

    async load({ partition, packed, trimTo = 0 }) {
      expectNotBallots(partition);
      await replica.foundingZones.whenApplied(async () => {});
      const frames = decodeItems(packed);
      if (frames.some((frame) => frameIsEraser(frame))) replica.peers.erasers.expect(replica.store);
      if (isSerialPartition(partition)) {
        // Only counters up to the head can be trimmed, so the owner raises that first.
        const loaded = await replica.serial().load(partition, frames, trimTo);
        await changes.trimReplicas(partition, trimTo);
        return loaded;
      }
      if (trimTo > 0) await changes.trimReplicas(partition, trimTo);
      return await loadFrames({ store, peers, placement, placedWrites: catalog.writes }, partition, frames);
    },

    async tokens({ after }) {
      if (!(await tokenSync.refresh()))
        throw new MendlogError('UNAVAILABLE', 'too few nodes are up to list the tokens');
      const valid = tokens.entries.filter((token) => token.id > after && tokens.stateOf(token) === 'valid');
      return { tokens: tokens.page(valid.map(({ id }) => id).sort()).tokens };
    },

    async loadTokens({ tokens: given }) {
      for (const token of given) await addToken(replica, token);
    },
  };
}
