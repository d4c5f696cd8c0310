// A write coordinator on fake ports, with helpers to submit writes and check outcomes.

import { type PackedGroup, packItems } from '../../src/protocol/packed.ts';
import type { WriteLevel } from '../../src/quorum/consistency-levels.ts';
import { WriteCoordinator } from '../../src/quorum/writes/write-coordinator.ts';
import type { WriteOrder, WriteOutcome } from '../../src/quorum/writes/write-request.ts';
import { encodeDraft } from '../../src/record/record.ts';
import { utf8 } from '../support/bytes.ts';
import { HeldWritePorts, INCARNATION, WriteEvents } from './held-write-ports.ts';

export interface Asked {
  readonly level?: WriteLevel;
  readonly order?: WriteOrder;
}

export function groupOf(partition: string, ...values: string[]): PackedGroup {
  return packItems(
    partition,
    values.map((value) => encodeDraft({ value: utf8(value) })),
  );
}

export function setUp(primaries: Readonly<Record<string, readonly string[]>> = {}) {
  const ports = new HeldWritePorts(primaries);
  const writes = new WriteCoordinator(ports);
  const events = new WriteEvents(ports, writes);
  /** Outcomes come into the array when the request is answered. */
  const submit = (groups: readonly PackedGroup[], { level = 'QUORUM', order }: Asked = {}) => {
    const outcomes: WriteOutcome[] = [];
    writes.submit({ groups, order, levelOf: () => level }, (answered) => outcomes.push(...answered));
    return outcomes;
  };
  /** Submits in its own event-loop iteration, and so in its own group commit if one can start. */
  const submitAlone = (groups: readonly PackedGroup[], asked: Asked = {}) => {
    const outcomes = submit(groups, asked);
    events.turn();
    return outcomes;
  };
  return { ports, writes, events, submit, submitAlone };
}

export const acknowledged = (firstCounter: number, acks: number) => ({
  ok: true,
  firstCounter,
  origin: INCARNATION,
  acks,
});

export const refused = (code: string) => ({ ok: false, error: { code } });
