// The checkers of the progress invariants (I24 and I32 in docs/internals/invariants.md), just within and just beyond
// their limits.
import { expect, test } from 'vitest';
import {
  checkCalls,
  checkFlapping,
  checkMedians,
  checkPauses,
  type TimedCall,
} from '../src/checkers/progress.ts';

const TIMELINE = { baseline: { fromMs: 0, toMs: 1000 }, fault: { fromMs: 1000, toMs: 9000 } };

function call(startMs: number, durationMs: number, rest: Partial<TimedCall> = {}): TimedCall {
  return {
    client: 'client1',
    op: 'append',
    partition: 'p',
    startMs,
    endMs: startMs + durationMs,
    outcome: 'ok',
    ...rest,
  };
}

test.each([
  ['a second extra', call(2000, 1010), 0],
  ['more than a second extra', call(2000, 1011), 1],
  ['a call that never ends', call(2000, Number.POSITIVE_INFINITY), 1],
  ['an unknown put in flight', call(995, 900, { op: 'put', outcome: 'unknown' }), 0],
  ['a put that times out', call(995, 5010, { op: 'put', outcome: 'unknown' }), 0],
  ['a put that outlasts its timeout', call(995, 5011, { op: 'put', outcome: 'unknown' }), 1],
  ['an unknown put after the failover', call(2001, 5, { op: 'put', outcome: 'unknown' }), 1],
  ['a refused put', call(1100, 5, { op: 'put', outcome: 'fail' }), 1],
  ['a put that is refused after waiting', call(1100, 2000, { op: 'put', outcome: 'fail' }), 0],
  ['an unknown append', call(995, 900, { outcome: 'unknown' }), 1],
  ['a failure while the node returns', call(9100, 5, { op: 'get', outcome: 'fail' }), 1],
])('progress: I24 judges %s', (_, judged, findings) => {
  expect(checkCalls([call(0, 10), judged], TIMELINE)).toHaveLength(findings);
});

test.each([
  ['k', 2510, 0],
  ['k', 2511, 1],
  ['other', 1011, 1],
])('progress: I24 judges a put of %s that takes %i ms while one of k waits', (key, durationMs, findings) => {
  const puts = [call(995, 2000, { op: 'put', key: 'k' }), call(2100, durationMs, { op: 'put', key })];
  expect(checkCalls([call(0, 10), ...puts], TIMELINE)).toHaveLength(findings);
});

test.each<[string, Partial<TimedCall>, number]>([
  ['puts in call order', { counter: 3 }, 0],
  ['an unknown outcome', { outcome: 'unknown' }, 1],
  ['a put that an earlier one replaces', { counter: 1 }, 1],
  ["another client's put", { counter: 1, client: 'client2' }, 0],
])('progress: I32 judges %s', (_, later, findings) => {
  const put = { op: 'put', key: 'k' } as const;
  const calls = [call(995, 1200, { ...put, counter: 2 }), call(1600, 5, { ...put, ...later })];
  expect(checkPauses(calls, TIMELINE)).toHaveLength(findings);
});

test.each([
  [2010, 0],
  [2011, 1],
])('progress: I24 judges a call of %i ms where the failover may take two seconds', (durationMs, findings) => {
  const calls = [call(0, 10), call(2000, durationMs)];
  expect(checkCalls(calls, { ...TIMELINE, failoverMs: 2000 })).toHaveLength(findings);
});

test.each([
  [20, 0],
  [21, 1],
])('progress: I24 judges a median that rises from 10 to %i ms', (medianMs, findings) => {
  const calls = [call(0, 10), call(5000, medianMs)].flatMap((one) => Array.from({ length: 12 }, () => one));
  expect(checkMedians(calls, TIMELINE)).toHaveLength(findings);
});

test.each([
  ['abcc', 10, 0],
  ['abab', 10, 1],
  ['abab', 500, 0],
])(
  'progress: I24 judges the coordinators %s of writes 100 ms apart that take %i ms',
  (coordinators, durationMs, findings) => {
    const calls = [...coordinators].map((coordinator, i) =>
      call(2000 + 100 * i, durationMs, { coordinator }),
    );
    expect(checkFlapping(calls, TIMELINE)).toHaveLength(findings);
  },
);
