/** Foreground load at a fixed rate, for other measurements. */
import { atFixedRate } from './fixed-rate.ts';

/** Makes calls until `work` ends. Resolves to the latencies of those that succeed, and the number of the others. */
export async function callsDuring(
  work: Promise<unknown>,
  perSecond: number,
  call: (number: number) => Promise<unknown>,
): Promise<{ latenciesMs: number[]; failed: number }> {
  const latenciesMs: number[] = [];
  let isOver = false;
  const ended = work.finally(() => {
    isOver = true;
  });
  const issuing = atFixedRate({ perSecond, tickMs: 2, isOver: () => isOver }, (number) => {
    const startedMs = performance.now();
    return call(number).then(
      () => void latenciesMs.push(performance.now() - startedMs),
      () => {},
    );
  });
  const [issued] = await Promise.all([issuing, ended]);
  return { latenciesMs, failed: issued - latenciesMs.length };
}
