// Which patterns of heartbeats count as packet loss.
import { expect, test } from 'vitest';
import { LOSS_WINDOW_MS, LossDetector, type RoundTrip } from '../../src/cluster/fitness/loss-detector.ts';

type Pattern = Partial<RoundTrip>[];
const prompt = (count: number): Pattern => Array(count).fill({});
const LATE = { tookMs: 210 };

/** Returns a function that repeats a pattern of heartbeats, and returns the verdicts in their order. */
function link() {
  const detector = new LossDetector();
  let nowMs = 0;
  return (pattern: Pattern, forMs = 60_000): boolean[] => {
    const verdicts: boolean[] = [];
    for (let i = 0; i < forMs / 250; i++, nowMs += 250) {
      detector.observe({ tookMs: 1, usualMs: 1, pauseMs: 5, ...pattern[i % pattern.length] }, nowMs);
      if (verdicts.at(-1) !== detector.isLossy(nowMs)) verdicts.push(detector.isLossy(nowMs));
    }
    return verdicts;
  };
}

test('loss: is reported without a gap while delays recur, even rarely, and ends after them', () => {
  const verdictsOf = link();
  expect(verdictsOf([...prompt(5), LATE])).toEqual([false, true]);
  expect(verdictsOf([...prompt(40), LATE])).toEqual([true]);
  expect(verdictsOf(prompt(1), LOSS_WINDOW_MS)).toEqual([true, false]);
});

test.each<[string, Pattern]>([
  ['rare delays', [...prompt(40), LATE]],
  ['a queue that lasts', [...prompt(20), ...Array(20).fill(LATE)]],
  ['bursts of data', [...prompt(3), { ...LATE, isBehindData: true }]],
  ['a pause of either node', [...prompt(3), { ...LATE, pauseMs: 190 }]],
  ['a pause that only the next response reports', [...prompt(3), LATE, { pauseMs: 190 }]],
  ['a node that was not measuring its pauses', [...prompt(3), { pauseMs: undefined }, LATE]],
  ['the jitter of a long link', [150, 150, 300].map((tookMs) => ({ tookMs, usualMs: 150 }))],
])('loss: is not reported for %s', (_, pattern) => {
  expect(link()(pattern)).toEqual([false]);
});
