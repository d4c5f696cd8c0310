/** Part of I30: no store holds both an eraser and its victim. */
import { decodeFrame, eraserOf, frameIsEraser, type Store, victimOf } from '@mendlog/core';

/** Names a record whose eraser the store holds too. */
export function besideItsEraser(store: Store): string | undefined {
  const { records } = store.tail({ recordsMax: 2 ** 20, bytesMax: 2 ** 30 });
  const erased = new Set(
    records
      .filter(({ frame }) => frameIsEraser(frame))
      .map(({ partition, frame }) => `${partition} ${victimOf(decodeFrame(frame)).appendKey}`),
  );
  for (const { partition, frame } of records) {
    const eraser = eraserOf(frame);
    const victim = eraser && victimOf(eraser);
    if (victim && erased.has(`${partition} ${victim.appendKey}`))
      return `${partition}/${victim.version} is stored beside its eraser`;
  }
  return undefined;
}
