// The health status that a node reports, for each combination of its own state and that of its fake peers.
import { expect, test } from 'vitest';
import { healthOf } from '../../../src/api/calls/cluster/health.ts';
import type { NodeTotals } from '../../../src/protocol/node-status.ts';
import { idleFitness } from '../../support/idle-fitness.ts';
import { staticView } from '../../support/static-view.ts';

const TOTALS: NodeTotals = { partitions: 1, records: 2 };
const NEW: NodeTotals = { ...TOTALS, withoutVote: { partitions: 1, first: ['p'], waitsFor: ['n2'] } };
const FULL: NodeTotals = { ...TOTALS, disk: 'full' };

/** The health that n1 sees, whose peers are down, or alive and do not answer. */
const seen = async (own: NodeTotals, others: readonly ('down' | 'silent')[]) =>
  await healthOf({
    peers: {
      self: 'n1',
      nodeIds: ['n1', ...others.map((_, i) => `n${i + 2}`)],
      voters: ['n1', ...others.map((_, i) => `n${i + 2}`)],
      view: staticView(),
      urlOf: (id) => `http://${id}`,
      refusalOf: () => undefined,
      isAlive: (id) => id === 'n1' || others[Number(id.slice(1)) - 2] === 'silent',
      fitness: idleFitness(),
      connectionTo: () => {
        throw new Error('no answer in time');
      },
    },
    placement: { replicationFactor: others.length + 1 },
    clocks: { aheadMs: () => 0 },
    ownTotals: () => own,
  });

test.each([
  ['the node is standalone', TOTALS, [], 'UP'],
  ['the disk is full but reads still work', FULL, [], 'DEGRADED'],
  ['the store is new', NEW, [], 'DOWN'],
  ['peers are alive but report no status', TOTALS, ['silent', 'silent'], 'DEGRADED'],
  ['one peer reports no status and one is down', TOTALS, ['silent', 'down'], 'DEGRADED'],
  ['two peers are down', TOTALS, ['down', 'down'], 'DOWN'],
] as const)('health: reports the expected status when %s', async (_, own, others, status) => {
  const health = await seen(own, others);
  expect(health.status).toBe(status);
  expect(health.nodes.map(({ isSilent }) => isSilent === true)).toEqual([
    false,
    ...others.map((other) => other === 'silent'),
  ]);
});
