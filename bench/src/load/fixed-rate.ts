import { setTimeout as delay } from 'node:timers/promises';

interface FixedRate {
  readonly perSecond: number;
  /** How often the calls that are due are issued. */
  readonly tickMs: number;
  readonly isOver: () => boolean;
}

/** Issues calls at a fixed rate, however long they take. Resolves to their number once all have ended. */
export async function atFixedRate(
  { perSecond, tickMs, isOver }: FixedRate,
  call: (number: number) => Promise<void>,
): Promise<number> {
  const startedMs = performance.now();
  const inFlight = new Set<Promise<unknown>>();
  let issued = 0;
  while (!isOver()) {
    for (const due = ((performance.now() - startedMs) / 1000) * perSecond; issued < due; issued++) {
      const pending: Promise<unknown> = call(issued).then(() => inFlight.delete(pending));
      inFlight.add(pending);
    }
    await delay(tickMs);
  }
  await Promise.all(inFlight);
  return issued;
}
