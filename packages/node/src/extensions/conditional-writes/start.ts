/** Conditional writes: in a serial partition, one owner decides each batch of writes before it is stored. */

import { decodeItems } from '@mendlog/core';
import { unpackConditionalWrites } from '../../protocol/conditional-writes.js';
import type { Handlers } from '../../protocol/handler-types.js';
import type { HostWith } from '../../replica/extension-host.js';
import type { Consumers } from '../consumers/start.js';
import type { Idempotency } from '../idempotency/start.js';
import { ConditionalWrites } from './conditional-writes.js';
import { ownerPorts } from './owner-adapter.js';
import { PartitionOwners } from './partition-owners.js';
import type { conditionCalls } from './peer-calls.js';
import { SerialWrites } from './serial-writes.js';

export interface RunningConditions {
  readonly conditions: ConditionalWrites;
  readonly peerHandlers: Handlers<typeof conditionCalls>;
}

export function startConditions(
  host: HostWith<typeof conditionCalls>,
  idempotency: Idempotency,
  consumers: Pick<Consumers, 'registry'>,
): RunningConditions {
  const { runtime, incarnation, writeTimeoutMs } = host.process;
  const { store } = host.local;
  const { peers, placement, clocks, catalog } = host.cluster;
  const { records, coordinator, survey, levelOf, loadFrames } = host.quorum;
  const ports = ownerPorts({
    runtime,
    incarnation,
    writeTimeoutMs,
    store,
    peers,
    placement,
    catalog,
    clocks,
    coordinator,
    survey,
    records,
    loadFrames,
    usedKeys: idempotency.registers,
    drops: idempotency.drops,
    noteImport: (partition, untilMs) => consumers.registry.stored.noteImport(partition, untilMs),
  });
  const owners = new PartitionOwners(ports);
  const { registerNameOf } = idempotency;
  const writes = new SerialWrites({ owners, ports, peers, placement, records, levelOf, registerNameOf });
  const conditions = new ConditionalWrites({ ports, owners, writes, store, peers, placement, coordinator });
  host.hooks.serveSerialPartitions(conditions);
  idempotency.divert((append, caller) => conditions.appendOnceHere(append, caller));
  return {
    conditions,
    peerHandlers: {
      writeAll: async (input, caller) =>
        await conditions.writeAllHere(unpackConditionalWrites(input), caller),
      serialLoad: async ({ partition, packed, head }) =>
        await conditions.loadHere(partition, decodeItems(packed), head),
      lastRecords: ({ partition, after }, caller) => conditions.lastRecordsHere(partition, after, caller),
      serialHead: ({ partition, empties }, caller) => conditions.headHere(partition, caller, { empties }),
    },
  };
}
