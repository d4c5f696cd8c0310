import { LIMITS, MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test, vi } from 'vitest';
import type { PrefixesRequest } from '../../src/protocol/peer-calls/read-calls.ts';
import { PartitionSurvey } from '../../src/quorum/partition-survey.ts';

type Input = PrefixesRequest & { readonly more?: PrefixesRequest[] };

/** Each partition has one key, which is its name. */
function answer({ partition, prefixes }: PrefixesRequest): boolean[] {
  if (partition === 'recovering') throw new MendlogError('NO_VOTE', 'planted');
  return prefixes.map((prefix) => prefix === partition);
}

const current = ({ more = [], ...first }: Input) => [first, ...more].flatMap(answer);
const PREFIXES = ['p', 'q', 'r'];

test.each([
  ['one call', current, PREFIXES, 1],
  ['a peer of the previous release', answer, PREFIXES, 3],
  ['a partition that recovers', current, ['p', 'recovering', 'r'], 4],
  ['over the limit', current, new Array(Math.floor(LIMITS.rangesMax / PREFIXES.length) + 1).fill('q'), 2],
])(
  'prefix lookups: partitions share a call, with their own outcomes (%s)',
  async (_, serve, names, calls) => {
    const query = vi.fn(async (input: Input) => serve(input));
    const connection = { call: { peer: { hasPrefixes: { query } } } };
    const survey = new PartitionSurvey({
      runtime: systemRuntime,
      store: { supports: { listKeys: true } },
      peers: {
        self: 'a',
        isAlive: () => true,
        connectionTo: () => connection,
        nearestFirst: () => ['b'],
        view: { retried: (run: (epoch: number) => unknown) => run(0), expect() {} },
      },
      placement: { replicaSet: () => ['b'], replicasCounted: () => 1 },
      readTimeoutMs: 1000,
    } as never);
    const outcomes = names.map((name) => survey.mayHavePrefixes(name, PREFIXES).catch(({ code }) => code));
    expect(await Promise.all(outcomes)).toEqual(
      names.map((name) =>
        name === 'recovering' ? 'UNAVAILABLE' : PREFIXES.map((prefix) => prefix === name),
      ),
    );
    expect(query).toHaveBeenCalledTimes(calls);
  },
);
