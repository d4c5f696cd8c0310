// Three replicas that disagree about which of them coordinates the consumers.
import { CONSUMER_LEASE_MS, ConsumerLeases, type LeaseVoteRequest } from '@mendlog/core/extensions';
import { expect, test } from 'vitest';
import { LeaseElection } from '../../../src/extensions/consumers/lease-election.ts';

const REPLICAS = ['a', 'b', 'c'];
const REPLACEMENT = { consumer: 'p/c', counter: 7, leaseMs: CONSUMER_LEASE_MS };

function replicas() {
  const clock = { ms: 0 };
  const connectionTo = (id: string) => ({
    call: {
      peer: { leaseVote: { mutate: async (request: LeaseVoteRequest) => at(id).election.vote(request) } },
    },
  });
  const nodes = REPLICAS.map((self) => {
    const leases = new ConsumerLeases();
    const parts = {
      runtime: { now: () => clock.ms },
      peers: { self, connectionTo, worthWaitingFor: () => REPLICAS },
      placement: { replicaSet: () => REPLICAS },
      leases,
    };
    return { leases, election: new LeaseElection(parts as never) };
  });
  const at = (id: string) =>
    nodes[REPLICAS.indexOf(id)] as { leases: ConsumerLeases; election: LeaseElection };
  return { clock, at };
}

test('lease election: one replica that has seen a renewal keeps the owner from being replaced', async () => {
  const { at } = replicas();
  at('a').leases.renew('p/c', 0);
  expect(await at('b').election.isWon(REPLACEMENT)).toBe(false);
});

test('lease election: when the votes are split, the coordinator with the majority replaces the owner', async () => {
  const { clock, at } = replicas();
  at('a').leases.renew('p/c', 0);
  clock.ms = CONSUMER_LEASE_MS - 1;
  await at('b').election.isWon(REPLACEMENT);
  clock.ms = CONSUMER_LEASE_MS;
  expect(await at('a').election.isWon(REPLACEMENT)).toBe(false);
  expect(await at('b').election.isWon(REPLACEMENT)).toBe(true);
});
