/**
 * The idempotency keys that clients generate for the writes of `modify()`. A key names a slot and a sequence number, like
 * a client session in Raft. A slot has one write at a time, so the cluster needs to remember only its latest key.
 */

/** A write's place among those of its slot. */
export interface SlotPosition {
  readonly slot: string;
  readonly sequence: number;
}

/** Sends a write with a new idempotency key. `write` resolves to a conflict rather than rejects with it. */
export type WithKey = <Result>(write: (idempotencyKey: string) => Promise<Result>) => Promise<Result>;

const MODIFY_KEY = /^(__mendlog\.modify:[0-9a-f]{32}):([1-9][0-9]{0,14})$/;
const FREE_SLOTS_MAX = 4096;

/** Returns undefined for a key that an application has chosen. */
export function slotPositionOf(idempotencyKey: string): SlotPosition | undefined {
  const [, slot, sequence] = MODIFY_KEY.exec(idempotencyKey) ?? [];
  return slot === undefined ? undefined : { slot, sequence: Number(sequence) };
}

export function modifyKeys(randomBytes: (length: number) => Uint8Array): WithKey {
  const free: SlotPosition[] = [];
  const newId = () => randomBytes(16).toHex();
  return async (write) => {
    const { slot, sequence } = free.pop() ?? { slot: `__mendlog.modify:${newId()}`, sequence: 1 };
    // A write that rejects may still be on its way, so its slot is never used again.
    const result = await write(`${slot}:${sequence}`);
    if (free.length < FREE_SLOTS_MAX) free.push({ slot, sequence: sequence + 1 });
    return result;
  };
}
