// When LinkJudge reports a peer that returns from an outage as behind, that is, as still lacking records.
import { expect, test } from 'vitest';
import { LinkJudge } from '../../src/cluster/fitness/link-judge.ts';

const [DOWN, LACKING] = [{ isAlive: false, lacksRecords: true }, { lacksRecords: true }];

test.each([
  ['it has returned without its records', [{}, DOWN, LACKING], true],
  ['it has caught up since', [{}, DOWN, {}, LACKING], undefined],
  ['the cluster is new', [DOWN, LACKING], undefined],
])('conditions: whether a peer is behind when %s', (_, observations, isBehind) => {
  const judge = new LinkJudge('b');
  const links = observations.map((one) =>
    judge.judge({ isAlive: true, isSuspected: false, stableMs: 0, ...one }, 0),
  );
  expect(links.at(-1)?.isBehind).toBe(isBehind);
});
