/**
 * The `wipes` simulation: one block store removes values in every way, and is wiped (cleared of the bytes of removed
 * values) while commands continue. Most wipes end in a crash or a power cut, at any step.
 *
 * I30: the store never holds both an erased record and its eraser. I31: after a wipe, no file has a value that was
 * removed before.
 */
import {
  encodeFrame,
  encodePacked,
  eraserOf,
  type LogRecord,
  originFromBits,
  packItems,
  WIPE_STEPS,
} from '@mendlog/core';
import { besideItsEraser } from '../invariants/erasers.ts';
import type { World } from '../world/world.ts';
import { markerOf, markersIn, residueOn } from './markers.ts';
import { STORE_PARTITIONS } from './store-calls.ts';
import { damageRow, heal } from './store-damage.ts';
import { StoreRig } from './store-rig.ts';

const ALL = { recordsMax: 2 ** 20, bytesMax: 2 ** 30 };
/**
 * The most calls beside one wipe. A tiny store removes records more slowly than the load adds them, so without a limit
 * each wipe would take many times as long as the last.
 */
const LOAD_CALLS_MAX = 150;
const ORIGIN = originFromBits(1n);

export async function runWipes(world: World): Promise<void> {
  const random = world.randomOf('store');
  const rig = new StoreRig(world, false);
  const calls = new MarkedCalls(rig);
  for (let rounds = 8; rounds > 0 && world.violations.length === 0; rounds--) {
    for (let count = random.between(1, 30); count > 0; count--) await calls.next();
    if (random.chance(0.15)) {
      damageRow(rig);
      await heal(rig);
    }
    await calls.offerVictims();
    if (random.chance(0.3)) await calls.next('trim');
    await wipeUnderLoad(rig, calls, rounds > 1);
    rig.check();
    const both = besideItsEraser(rig.store);
    if (both !== undefined) world.violated('I30', both);
  }
}

async function wipeUnderLoad(rig: StoreRig, calls: MarkedCalls, hasFaults: boolean): Promise<void> {
  const { world, condition } = rig;
  const { scheduler } = world;
  const random = world.randomOf('store');
  const [removed, load] = [calls.removed(), random.of([0, 0.1, 0.5])];
  const fatalStep =
    hasFaults && random.chance(0.6) ? random.of([...WIPE_STEPS, 'journal', 'journal']) : undefined;
  let [crashMs, isRunning, callsLeft] = [Number.POSITIVE_INFINITY, true, LOAD_CALLS_MAX];
  const wiping = rig.store.wipe(({ step }) => {
    if (step === fatalStep && crashMs === Number.POSITIVE_INFINITY)
      crashMs = scheduler.nowMs + random.unit() * random.of([5, 30, 150]);
  });
  condition.failureRate = hasFaults ? random.of([0, 0, 0.02]) : 0;
  void wiping
    .then(
      () => {
        const residue = residueOn(rig.volume, removed);
        if (residue !== undefined) world.violated('I31', residue);
        world.count('wipe ok');
      },
      (cause: unknown) =>
        condition.failureRate > 0 ? rig.failed(cause) : world.violated('I31', `a wipe has failed: ${cause}`),
    )
    .finally(() => {
      isRunning = false;
    });
  while (isRunning && scheduler.nowMs < crashMs) {
    if (random.chance(load) && callsLeft-- > 0) void calls.next();
    await scheduler.sleep(random.unit() * 4);
  }
  if (isRunning) world.count(`crash after a wipe has reached its ${fatalStep}`);
  if (isRunning || condition.failureRate > 0 || random.chance(0.3)) rig.crash();
  condition.failureRate = 0;
}

const WEIGHTS = {
  appends: 6,
  keyless: 6,
  put: 5,
  delete: 1,
  erase: 5,
  hint: 1,
  replay: 1,
  trim: 0.5,
  drop: 0.1,
  checkpoint: 2,
};

/** Makes random store calls. Each written value contains a unique marker, by which it can be found on the drive. */
class MarkedCalls {
  readonly #rig: StoreRig;
  readonly #acknowledged = new Set<string>();
  readonly #victims: { readonly partition: string; readonly frame: Uint8Array }[] = [];
  #counter = 0;

  constructor(rig: StoreRig) {
    this.#rig = rig;
  }

  /** Returns the markers of the acknowledged values that have since been removed from the store. */
  removed(): Set<string> {
    const { flushed } = this.#rig.mirror;
    const held = [
      ...flushed.tail(ALL).records.map(({ frame }) => frame),
      ...flushed.hints({ limit: ALL.recordsMax }).flatMap(({ payload }) => payload ?? []),
    ];
    const live = new Set(held.flatMap((bytes) => markersIn(bytes)));
    return new Set([...this.#acknowledged].filter((marker) => !live.has(marker)));
  }

  /** Sends erased records again, as a stale replica would. */
  async offerVictims(): Promise<void> {
    const groups = this.#victims.slice(-10).map(({ partition, frame }) => packItems(partition, [frame]));
    await this.#rig.store.apply(groups, [], 'repair').catch((cause: unknown) => this.#rig.failed(cause));
  }

  async next(kind = this.#rig.world.randomOf('store').weighted(WEIGHTS)): Promise<void> {
    await this.#call(kind, this.#rig.world.randomOf('store').of(STORE_PARTITIONS)).catch((cause: unknown) =>
      this.#rig.failed(cause),
    );
  }

  async #call(kind: keyof typeof WEIGHTS, partition: string): Promise<void> {
    const { store, world } = this.#rig;
    const random = world.randomOf('store');
    const several = (make: () => Uint8Array) =>
      this.#store(partition, Array.from({ length: random.between(1, 6) }, make));
    switch (kind) {
      case 'appends':
        return await several(() =>
          this.#frame({ append: { id: Buffer.from(`${this.#counter}`.padStart(16)), attempt: 0 } }),
        );
      case 'keyless':
        return await several(() => this.#frame());
      case 'put':
        return await several(() => this.#frame({ key: `k${random.below(6)}` }));
      case 'delete':
        return await this.#store(partition, [
          this.#frame({ key: `k${random.below(6)}`, tombstone: true, value: new Uint8Array(0) }),
        ]);
      case 'erase':
        return await this.#erase();
      case 'hint': {
        const payload = encodePacked([packItems(partition, [this.#frame()])]);
        await store.apply(
          [],
          [{ target: 'n', createdAtMs: 1, attempts: 0, nextAttemptAtMs: 2, groups: [], payload }],
        );
        return this.#acknowledge(payload);
      }
      case 'replay':
        return await store.deleteHints(store.hints({ limit: 2 }));
      case 'trim':
        return await store.trim(partition, random.below(this.#counter + 1));
      case 'drop':
        return await store.handover.discard(partition);
      case 'checkpoint':
        return await store.checkpoint();
    }
  }

  async #erase(): Promise<void> {
    const { mirror, world } = this.#rig;
    const { records } = mirror.flushed.tail(ALL);
    const victim = records[world.randomOf('store').below(records.length)];
    const eraser = victim && eraserOf(victim.frame);
    if (victim === undefined || eraser === undefined) return;
    await this.#store(victim.partition, [this.#frame(eraser)]);
    this.#victims.push(victim);
    world.count('record erased');
  }

  #frame(fields: Partial<LogRecord> = {}): Uint8Array {
    const counter = ++this.#counter;
    return encodeFrame({
      version: { counter, origin: ORIGIN },
      timeMs: 1,
      value: Buffer.from(`{"text":"${markerOf(counter)}"}`),
      ...fields,
    });
  }

  async #store(partition: string, frames: readonly Uint8Array[]): Promise<void> {
    await this.#rig.store.apply([packItems(partition, frames)], []);
    for (const frame of frames) this.#acknowledge(frame);
  }

  #acknowledge(bytes: Uint8Array): void {
    for (const marker of markersIn(bytes)) this.#acknowledged.add(marker);
  }
}
