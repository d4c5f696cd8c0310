// A new cluster is in sync immediately. A new store in an existing cluster must catch up first.
import { describe, expect, test } from 'vitest';
import { COMPARED_PAGE_MAX } from '../../../src/repair/recovery/catch-up.ts';
import type { HandshakeResponse } from '../../../src/repair/recovery/recovery-marker.ts';
import { HeldRecovery } from './fake-recovery-ports.ts';

const BEATS_FOR_ALL = 4;
const stranger = (node: string): HandshakeResponse => ({
  storeId: `${node}1`,
  votes: true,
  knows: 'another',
});
const newOne = (node: string): HandshakeResponse => ({ storeId: `${node}1`, votes: false, knows: 'nothing' });
const NOTE = { storeId: 'a1', known: { b: 'b1', c: 'c1' } };

function beats(node: HeldRecovery, count = BEATS_FOR_ALL): void {
  for (let i = 0; i < count; i++) node.votes.onHeartbeat();
}

/** A new store in an existing cluster. Both peers know of it. */
function newcomer(options: ConstructorParameters<typeof HeldRecovery>[0] = {}): HeldRecovery {
  const node = new HeldRecovery(options);
  for (const other of node.ports.others) node.votes.onHandshakeResponse(other, stranger(other));
  // Peers notified before the last one are compared again.
  const { tick } = node.votes;
  node.ports.comparisons.splice(
    0,
    node.ports.comparisons.findIndex((work) => work.tick === tick),
  );
  return node;
}

test('recovery: a new store reports its pending fetches from each peer until they finish', () => {
  const node = newcomer();
  const { tick } = node.votes;
  const brings = () => ['p', 'q'].map((partition) => node.votes.willFetch(partition, 'b'));
  expect(brings()).toEqual([true, true]);
  node.votes.onCompared('b', tick, { differing: ['p'], last: 'q', isLast: true });
  expect(brings()).toEqual([true, false]);
  node.votes.onFetched('p', 'b', tick);
  expect(brings()).toEqual([false, false]);
  // Without a catalog it starts nothing, so other repairs may fetch the partition.
  const waiting = new HeldRecovery();
  waiting.ports.learning = [];
  waiting.votes.onHandshakeResponse('b', stranger('b'));
  expect(waiting.votes.willFetch('p', 'b')).toBe(false);
});

describe('recovery: a new cluster', () => {
  test('recovery: a single node is in sync at its first heartbeat, and saves the marker (n=1)', () => {
    const node = new HeldRecovery({ nodes: ['a'] });
    expect(node.votes.isInSyncOn('p')).toBe(true);
    node.votes.onHeartbeat();
    node.flush();
    expect(node.votes.isInSync).toBe(true);
  });

  test('recovery: a new cluster forms as soon as all nodes are connected, empty and without history (n=3)', () => {
    const node = new HeldRecovery();
    node.votes.onHandshakeResponse('b', newOne('b'));
    expect([node.ports.notes, node.votes.isInSyncOn('p')]).toEqual([[], false]);
    node.votes.onHandshakeResponse('c', newOne('c'));
    expect(node.ports.notes).toEqual([NOTE]);
    // Not until the marker is flushed: an in-sync store must remember it.
    expect(node.votes.isInSync).toBe(false);
    node.flush();
    expect(node.votes.isInSyncOn('p')).toBe(true);
  });

  test('recovery: empty nodes wait for every other node, also for partitions that it does not hold (n=3, 5)', () => {
    for (const nodes of [[...'abc'], [...'abcde']]) {
      const node = new HeldRecovery({ nodes });
      for (const other of nodes.slice(1, -1)) node.votes.onHandshakeResponse(other, newOne(other));
      beats(node, 20);
      expect([node.ports.notes, node.votes.waitsFor('p')]).toEqual([[], nodes.slice(-1)]);
    }
  });

  test('recovery: a minority never forms a new cluster, and disconnected nodes do not count (n=3, 5)', () => {
    const alone = new HeldRecovery();
    beats(alone, 20);
    const gone = new HeldRecovery();
    gone.votes.onHandshakeResponse('b', newOne('b'));
    gone.ports.down.add('b');
    beats(gone);
    const two = new HeldRecovery({ nodes: ['a', 'b', 'c', 'd', 'e'] });
    two.votes.onHandshakeResponse('b', newOne('b'));
    beats(two);
    for (const { ports, votes } of [alone, gone, two])
      expect([ports.notes, votes.isInSync, votes.isInSyncOn('p')]).toEqual([[], false, false]);
  });

  test('recovery: a node that a founder has counted needs no other, in either order (n=3, one leaves)', () => {
    for (const order of ['ab', 'ba']) {
      const nodes = { a: new HeldRecovery({ self: 'a' }), b: new HeldRecovery({ self: 'b' }) };
      const [first, second] = order === 'ab' ? [nodes.a, nodes.b] : [nodes.b, nodes.a];
      first.greets(second);
      first.votes.onHandshakeResponse('c', newOne('c'));
      first.flush();
      // The first is in sync by now, and remembers the store of the second.
      second.greets(first);
      beats(second);
      second.flush();
      expect([first.votes.isInSync, second.votes.isInSync]).toEqual([true, true]);
      first.greets(second);
      expect([first.votes.isNodeInSync(second.node), second.votes.isNodeInSync(first.node)]).toEqual([
        true,
        true,
      ]);
    }
  });

  test('recovery: a late joiner must catch up first, and tells other new nodes that the cluster already exists (n=3)', () => {
    const founded = new HeldRecovery({ self: 'a', note: { storeId: 'a1', known: { b: 'b1' } } });
    const late = new HeldRecovery({ self: 'c' });
    late.greets(founded);
    beats(late, 20);
    expect([late.ports.notes, late.votes.isInSync]).toEqual([[], false]);
    // It says so to others, which may not be able to ask the founder.
    const other = new HeldRecovery({ self: 'b', storeId: 'b2' });
    other.greets(late);
    beats(other, 20);
    expect([other.ports.notes, other.votes.isInSync]).toEqual([[], false]);
  });

  test('recovery: a store with records does not form a new cluster, and reports that to peers (n=3, restored)', () => {
    const restored = new HeldRecovery({ self: 'a', wasEmpty: false });
    const empty = new HeldRecovery({ self: 'b' });
    restored.greets(empty);
    empty.greets(restored);
    beats(restored, 20);
    beats(empty, 20);
    expect([restored.ports.notes, empty.ports.notes]).toEqual([[], []]);
  });

  test('recovery: a marker that could not be flushed is retried', () => {
    const node = new HeldRecovery({ nodes: ['a'] });
    node.votes.onHeartbeat();
    node.votes.onHeartbeat();
    expect(node.ports.notes.length).toBe(1);
    node.votes.onMarkerSaveFailed();
    node.votes.onHeartbeat();
    expect(node.ports.notes.length).toBe(2);
  });
});

describe('recovery: a new store in a cluster', () => {
  test('recovery: the marker of another store does not count (wiped and restored from a backup)', () => {
    const node = new HeldRecovery({ note: { ...NOTE, storeId: 'a0' }, wasEmpty: false });
    expect([node.votes.isInSync, node.votes.isInSyncOn('p')]).toEqual([false, false]);
    expect(new HeldRecovery({ note: NOTE }).votes.isInSyncOn('p')).toBe(true);
  });

  test('recovery: in sync once every other replica is notified and compared, with no difference (n=3)', () => {
    const node = new HeldRecovery();
    node.votes.onHandshakeResponse('b', stranger('b'));
    node.compared('b', []);
    expect(node.votes.waitsFor('p')).toEqual(['c']);
    node.votes.onHandshakeResponse('c', stranger('c'));
    // Comparisons made before all were notified are not enough.
    expect(node.votes.waitsFor('p')).toEqual(['b', 'c']);
    node.compared('b', []);
    expect(node.votes.isInSyncOn('p')).toBe(false);
    node.compared('c', []);
    expect([node.votes.isInSyncOn('p'), node.votes.isInSync]).toEqual([true, false]);
    expect(node.ports.notes).toEqual([NOTE]);
    node.flush();
    expect(node.votes.isInSync).toBe(true);
  });

  test('recovery: each differing partition needs a repair session with each peer', () => {
    const node = newcomer();
    node.compared('b', ['p', 'q']);
    node.compared('c', ['p'], { last: 'z' });
    expect([
      node.votes.isInSyncOn('made-since'),
      node.votes.isInSyncOn('p'),
      node.votes.isInSyncOn('q'),
    ]).toEqual([true, false, false]);
    expect(node.votes.nextSessions(10)).toEqual([
      { partition: 'p', nodes: ['b', 'c'] },
      { partition: 'q', nodes: ['b'] },
    ]);
    expect(node.votes.nextSessions(1)).toEqual([{ partition: 'p', nodes: ['b', 'c'] }]);
    node.brings('p', 'b');
    expect([node.votes.waitsFor('p'), node.votes.missing]).toEqual([['c'], ['b', 'c']]);
    node.brings('p', 'c');
    expect([node.votes.isInSyncOn('p'), node.votes.isInSyncOn('q'), node.votes.missing]).toEqual([
      true,
      false,
      ['b'],
    ]);
    expect(node.ports.notes).toEqual([]);
    node.brings('q', 'b');
    node.flush();
    expect([node.votes.isInSync, node.votes.nextSessions(10)]).toEqual([true, []]);
  });

  test('recovery: a session that began before the last peer was notified does not count', () => {
    const node = new HeldRecovery();
    node.votes.onHandshakeResponse('b', stranger('b'));
    node.compared('b', ['p']);
    const { tick } = node.votes;
    node.votes.onHandshakeResponse('c', stranger('c'));
    node.compared('b', ['p']);
    node.compared('c', []);
    node.votes.onFetched('p', 'b', tick);
    expect(node.votes.isInSyncOn('p')).toBe(false);
    node.brings('p', 'b');
    expect(node.votes.isInSyncOn('p')).toBe(true);
  });

  test('recovery: a comparison that began before the last peer was notified does not count', () => {
    const node = new HeldRecovery();
    node.votes.onHandshakeResponse('b', stranger('b'));
    node.votes.onHandshakeResponse('c', stranger('c'));
    node.compared('b', []);
    node.compared('c', []);
    expect(node.votes.waitsFor('p')).toEqual(['b']);
    node.compared('b', []);
    expect(node.votes.waitsFor('p')).toEqual([]);
  });

  test('recovery: a node that is down delays only the partitions it replicates (n=4, replicas=3)', () => {
    const node = new HeldRecovery({
      nodes: ['a', 'b', 'c', 'd'],
      primaries: { p: ['a', 'b', 'c'], q: ['d', 'a', 'b'] },
    });
    for (const other of ['b', 'c']) node.votes.onHandshakeResponse(other, stranger(other));
    node.compared('b', []);
    for (const other of ['b', 'c']) node.compared(other, []);
    expect([node.votes.isInSyncOn('p'), node.votes.waitsFor('q'), node.votes.missing]).toEqual([
      true,
      ['d'],
      ['d'],
    ]);
    // It stays in sync on p while it catches up with d.
    node.votes.onHandshakeResponse('d', stranger('d'));
    expect([node.votes.isInSyncOn('p'), node.votes.waitsFor('q')]).toEqual([true, ['d', 'b']]);
  });

  test('recovery: a failed comparison is retried on the next contact with the peer', () => {
    const node = newcomer();
    const [{ tick } = { tick: 0 }] = node.ports.comparisons.splice(0);
    node.votes.onHeartbeat();
    expect(node.ports.comparisons).toEqual([]);
    node.votes.onCompareFailed('b', tick);
    node.ports.down.add('b');
    node.votes.onHeartbeat();
    expect(node.ports.comparisons).toEqual([]);
    node.ports.down.delete('b');
    node.votes.onHeartbeat();
    expect(node.ports.comparisons).toEqual([{ node: 'b', tick, after: '' }]);
  });

  test('recovery: partitions are compared page by page, pausing while too many await repair (bounds)', () => {
    const node = newcomer();
    const names = Array.from({ length: COMPARED_PAGE_MAX }, (_, i) => `p${String(i).padStart(5, '0')}`);
    node.compared('c', []);
    node.compared('b', names, { isLast: false });
    expect(node.votes.waitsFor('q')).toEqual(['b']);
    expect(node.ports.comparisons).toMatchObject([{ node: 'b', after: 'p09999' }]);
    node.compared('b', ['q1', 'q2'], { isLast: false });
    expect([node.votes.isInSyncOn('q'), node.votes.isInSyncOn('q1'), node.votes.isInSyncOn('r')]).toEqual([
      true,
      false,
      false,
    ]);
    // More than enough are open: the next page waits.
    expect(node.ports.comparisons).toEqual([]);
    node.brings('q1', 'b');
    expect(node.ports.comparisons).toEqual([]);
    node.brings('q2', 'b');
    expect(node.ports.comparisons).toMatchObject([{ node: 'b', after: 'q2' }]);
    node.compared('b', []);
    expect(node.votes.isInSyncOn('r')).toBe(true);
  });

  test('recovery: nothing is compared or in sync until enough nodes have sent their catalog (n=5)', () => {
    const node = new HeldRecovery({ nodes: ['a', 'b', 'c', 'd', 'e'], primaries: { mine: ['a'] } });
    node.ports.learning = [];
    for (const other of node.ports.others) node.votes.onHandshakeResponse(other, stranger(other));
    expect(node.ports.learning).toEqual(['b', 'c', 'd', 'e']);
    node.votes.onCatalogFetched('b');
    node.votes.onCatalogFetchFailed('c');
    node.votes.onCatalogFetched('d');
    expect([node.ports.comparisons, node.votes.waitsFor('mine')]).toEqual([[], ['c', 'e']]);
    node.votes.onHeartbeat();
    expect(node.ports.learning.splice(4)).toEqual(['c']);
    // With three of four others, every majority that this store may have been one of has a witness.
    node.votes.onCatalogFetched('c');
    expect([node.votes.isInSyncOn('mine'), node.ports.comparisons.length]).toEqual([true, 4]);
  });

  test('recovery: does not wait for partitions that two nodes no longer share (dropped or moved)', () => {
    const primaries: Record<string, readonly string[]> = {};
    const node = newcomer({ primaries });
    node.compared('b', ['p', 'q']);
    node.compared('c', ['p']);
    Object.assign(primaries, { p: ['a', 'c'], q: ['b', 'c'] });
    expect(node.votes.nextSessions(10)).toEqual([{ partition: 'p', nodes: ['c'] }]);
    node.brings('p', 'c');
    expect(node.ports.notes).toEqual([NOTE]);
  });

  test('recovery: two new stores recover concurrently from each other and from the third node (n=3)', () => {
    const sound = new HeldRecovery({ self: 'a', note: NOTE });
    const [b, c] = [
      new HeldRecovery({ self: 'b', storeId: 'b2' }),
      new HeldRecovery({ self: 'c', storeId: 'c2' }),
    ];
    for (const node of [b, c]) {
      node.greets(sound);
      node.greets(node === b ? c : b);
      for (const other of node.ports.others) node.compared(other, []);
      node.compared('a', []);
      node.flush();
      expect(node.votes.isInSync).toBe(true);
    }
  });
});

describe('recovery: tracking the stores of peers', () => {
  test('recovery: a replaced store is reported once, and counts as new until it is in sync', () => {
    const node = new HeldRecovery({ note: NOTE });
    expect(node.votes.onHandshakeRequest('b', { storeId: 'b1', votes: true }).knows).toBe('you');
    expect([node.ports.replaced, node.votes.isNodeInSync('b')]).toEqual([[], true]);
    for (let i = 0; i < 3; i++)
      expect(node.votes.onHandshakeRequest('b', { storeId: 'b2', votes: false }).knows).toBe('another');
    expect([node.ports.replaced, node.votes.isNodeInSync('b')]).toEqual([['b'], false]);
    node.votes.onHeartbeat();
    expect(node.ports.notes).toEqual([]);
    node.votes.onHandshakeRequest('b', { storeId: 'b2', votes: true });
    node.votes.onHeartbeat();
    expect([node.ports.notes, node.votes.isNodeInSync('b')]).toEqual([
      [{ storeId: 'a1', known: { b: 'b2', c: 'c1' } }],
      true,
    ]);
    node.flush();
    expect(node.votes.onHandshakeRequest('b', { storeId: 'b1', votes: false }).knows).toBe('another');
  });

  test('recovery: a store that was replaced while this node was down is reported too', () => {
    const node = new HeldRecovery({ note: NOTE });
    node.votes.onHandshakeResponse('c', { storeId: 'c2', votes: false, knows: 'you' });
    expect(node.ports.replaced).toEqual(['c']);
  });

  test('recovery: no state is kept for nodes of another cluster', () => {
    const node = new HeldRecovery({ note: NOTE });
    for (const storeId of ['x1', 'x2']) node.votes.onHandshakeRequest('x', { storeId, votes: true });
    node.votes.onHeartbeat();
    expect([node.ports.replaced, node.ports.notes, node.votes.isNodeInSync('x')]).toEqual([[], [], false]);
  });
});
