/** The delays and failures of a simulated drive, which its files and its database share. */

import { MendlogError } from '@mendlog/core';
import type { SimProcess } from '../world/process.ts';
import type { Random } from '../world/random.ts';
import type { World } from '../world/world.ts';

export type DriveOperation = 'file' | 'commit' | 'commit in doubt' | 'synchronous commit';

/** The health of a drive, which a fault may change at any time. */
export interface DriveCondition {
  /** The maximum extra latency of a flush, while the drive is slow. */
  readonly slowMsMax: number;
  readonly isFull: boolean;
  /** The share of writes that fail. */
  readonly failureRate?: number;
  /** Lets a script choose the operations that fail. */
  readonly fails?: ((operation: DriveOperation) => boolean) | undefined;
  /** Schedules the completion of an operation. It is used instead of the scheduler, for a drive that can hang. */
  after?(durationMs: number, complete: () => void): void;
}

/** One process's access to a drive, with its random delays and failures. */
export interface DriveAccess {
  readonly world: World;
  readonly condition: DriveCondition;
  /** Waits for half the duration of a write. Never resolves if the process dies. */
  delay(): Promise<void>;
  fails(operation?: DriveOperation): boolean;
}

export function driveAccess(world: World, process: SimProcess, condition: DriveCondition): DriveAccess {
  const { scheduler } = world;
  const random = world.randomOf(`disk ${process.host}`);
  const after = condition.after?.bind(condition) ?? scheduler.after.bind(scheduler);
  return {
    world,
    condition,
    delay: () =>
      new Promise((resolve) => {
        after(0.05 + random.unit() * (3 + condition.slowMsMax / 2), () => process.run(resolve));
      }),
    fails: (operation = 'file') => condition.fails?.(operation) ?? random.chance(condition.failureRate ?? 0),
  };
}

export function driveFailure(): MendlogError {
  return new MendlogError('DISK_FAILED', 'the disk refuses writes: nothing was written');
}

/** Returns a copy of `bytes` with one random bit flipped. */
export function withFlippedBit(bytes: Buffer, random: Random): Buffer {
  const [copy, at] = [Buffer.from(bytes), random.below(bytes.length)];
  copy[at] = (copy[at] as number) ^ (1 << random.below(8));
  return copy;
}
