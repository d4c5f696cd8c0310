// A node reports a configured zone that the cluster's membership has not applied yet.
import { expect, test } from 'vitest';
import { unappliedZone } from '../../src/cluster/moves/founding-zones.ts';
import { staticView } from '../support/static-view.ts';

test('zones: one is reported while it would change the placement', () => {
  const reported = (replicationFactor: number, zone?: string) => {
    const members = [...'abcd'].map((id) => ({ id, url: '', joined: 0, zone }));
    const { current } = staticView();
    return unappliedZone(
      { ...current, roster: { ...current.roster, members, replicationFactor } },
      { id: 'a', zone: 'east' },
    );
  };
  expect([reported(3), reported(3, 'west'), reported(3, 'east'), reported(4)]).toEqual([
    'east',
    'east',
    undefined,
    undefined,
  ]);
});
