/**
 * Checks part of I30: no store holds both an erased record (the victim) and the eraser, the record that replaces it.
 */
import { decodeFrame, type EngineStore, eraserOf, frameIsEraser, victimOf } from '@mendlog/core';

/** Describes a record that the store holds together with its eraser, or returns undefined if there is none. */
export function besideItsEraser(store: EngineStore): string | undefined {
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
