// The replicas that retention must sync with before it trims.
import { describe, expect, test } from 'vitest';
import { retentionPage, syncedWith } from '../../src/extensions/retention/retention-page.ts';
import type { PartitionSummary } from '../../src/ports/store.ts';
import { packListingEntries } from '../../src/protocol/listing.ts';
import { encodeFrame } from '../../src/record/record.ts';
import { utf8, version } from '../support/bytes.ts';

const counters = [6, 7, 8, 9];
const entries = packListingEntries(
  counters.map((counter) => ({ version: version(counter), tag: new Uint8Array() })),
);
const frames = counters.map((counter) =>
  encodeFrame({ version: version(counter), timeMs: 1, value: utf8('x') }),
);
/** Four records of ten are left; a trim has taken those up to 5. */
const storeWith = ({ records, cleanedTo }: Pick<PartitionSummary, 'records' | 'cleanedTo'>) => ({
  summary: () => ({
    ...{ partition: 'orders', records, bytes: 100, head: 9, trimmedTo: 5, cleanedTo },
    ...{ fencedTo: 0, purgedTo: 0, root: new Uint8Array(), retried: new Uint8Array() },
  }),
  list: () => ({ entries, truncated: false, trimmedTo: 5, head: 9 }),
  readRange: () => ({ frames, truncated: false }),
  oldestSegments: () => [],
  usage: { skipOlder: (_partition: string, from: number) => from },
});

describe('retention', () => {
  test('retention: does not trim while the counts still include trimmed records, which would remove live ones', () => {
    const how = { retention: { maxRecords: 3 }, nowMs: undefined };
    expect(retentionPage(storeWith({ records: 9, cleanedTo: 3 }), 'orders', how)).toBeUndefined();
    expect(retentionPage(storeWith({ records: 4, cleanedTo: 5 }), 'orders', how)).toMatchObject({ cut: 6 });
  });

  test.each([
    { primaries: ['a'], voters: ['a'], others: [] },
    { primaries: ['a', 'b'], voters: ['a', 'b'], others: ['b'] },
    { primaries: ['a', 'b', 'c'], voters: ['a', 'b', 'c'], others: ['b'] },
    { primaries: ['b', 'a', 'c', 'd'], voters: ['a', 'c', 'd'], others: ['c', 'd'] },
    { primaries: ['a', 'b', 'c'], voters: ['a'], others: undefined },
    { primaries: ['a', 'b', 'c'], voters: ['b', 'c'], others: undefined },
  ])(
    'retention: a leader trims once it has synced with a majority (replicas=$primaries, in sync=$voters)',
    ({ primaries, voters, others }) => {
      expect(syncedWith(primaries, 'a', (nodeId) => voters.includes(nodeId))).toEqual(others);
    },
  );
});
