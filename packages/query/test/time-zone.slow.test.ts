// The tables of offsets, against the transitions that Temporal lists.
import { expect, test } from 'vitest';
import { timeZoneNamed } from '../src/search/time-zone.ts';

/** Tables have whole minutes. Monrovia's offset had seconds until 1972. */
const FROM_MS = Date.UTC(1973, 0);
const TO_MS = Date.UTC(2069, 11);

test('time zone: every zone has each change of its offset', () => {
  for (const name of Intl.supportedValuesOf('timeZone')) {
    const expected: number[] = [];
    let time = Temporal.Instant.fromEpochMilliseconds(FROM_MS)
      .toZonedDateTimeISO(name)
      .getTimeZoneTransition('next');
    for (; time !== null && time.epochMilliseconds < TO_MS; time = time.getTimeZoneTransition('next'))
      expected.push(time.epochMilliseconds, time.offsetNanoseconds / 1e6);
    const found = timeZoneNamed(name).changes.filter((_, i, all) => {
      const timeMs = all[i - (i % 2)] ?? 0;
      return timeMs > FROM_MS && timeMs < TO_MS;
    });
    // Adding 0 turns -0 into 0.
    expect(
      found.map((number) => number + 0),
      name,
    ).toEqual(expected);
  }
}, 120_000);
