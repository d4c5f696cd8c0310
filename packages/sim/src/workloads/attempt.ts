import { toMendlogError } from '@mendlog/core';
import type { World } from '../world/world.ts';

/**
 * Awaits a call and counts its success. Resolves to undefined if it fails. INTERNAL and BAD_REQUEST are reported as
 * violations, because no injected fault explains them.
 */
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
