/** Cases for engines that set `storesErasers`: a store never holds both an eraser and the append that it erases. */
import { type Eraser, encodeFrame, eraserOf } from '@mendlog/core';
import { storeCase } from './opened-store.ts';
import type { StoreCase } from './store-engine.ts';
import { frame, keyedFrame, version } from './test-records.ts';

const VICTIMS = {
  'with a key': keyedFrame(version(2), 'secret', {
    append: { id: new Uint8Array(16).fill(7), attempt: 254 },
  }),
  'without a key': frame(2, 'secret'),
};

export const ERASER_CASES: readonly StoreCase[] = Object.entries(VICTIMS).flatMap(([kind, victim]) => {
  const eraser = encodeFrame({ ...(eraserOf(victim) as Eraser), version: version(9), timeMs: 1 });
  const [first, sameCounter, last] = [frame(1, 'kept'), frame(2, 'kept', 2), frame(3, 'kept')];
  const records = [first, victim, last, sameCounter];
  const orders = {
    'after it': [records, [eraser]],
    'before it': [[eraser], records],
    'later in its batch': [[...records, eraser]],
    'earlier in its batch': [[eraser, ...records]],
  };
  return Object.entries(orders).map(([order, batches]) =>
    storeCase(
      `store: if it stores erasers, one removes an append ${kind} for good (${order})`,
      async (opened) => {
        if (opened.store.storesErasers !== true) return;
        const expectErased = (): void => opened.expectRecords('orders', [first, sameCounter, last, eraser]);
        for (const batch of batches) await opened.apply('orders', batch);
        await opened.inEachState(expectErased);
        await opened.apply('orders', records);
        await opened.inEachState(expectErased);
      },
    ),
  );
});
