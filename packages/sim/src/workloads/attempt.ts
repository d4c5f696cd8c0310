import { toMendlogError } from '@mendlog/core';
import type { World } from '../world/world.js';

/** Counts the outcome of an operator's call, and resolves to undefined if it fails. I8: it fails only for a fault. */
export async function attempt<Result>(
  world: World,
  name: string,
  call: Promise<Result>,
): Promise<Result | undefined> {
  try {
    const result = await call;
    world.count(`${name} ok`);
    return result;
  } catch (thrown) {
    const { code, message } = toMendlogError(thrown);
    if (code === 'INTERNAL' || code === 'BAD_REQUEST')
      world.violated('I8', `${name} fails with ${code}: ${message}`);
    return undefined;
  }
}
