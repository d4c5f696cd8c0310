/** Conditional writes: in a serial partition, one owner decides each batch of writes before it is stored. */

import { decodeItems } from '@mendlog/core';
import { unpackConditionalWrites } from '../../protocol/conditional-writes.js';
import type { Handlers } from '../../protocol/handler-types.js';
import { LOCAL_CALLER } from '../../protocol/request-caller.js';
import type { HostWith } from '../../replica/extension-host.js';
import type { Consumers } from '../consumers/start.js';
import type { Idempotency } from '../idempotency/start.js';
import { ConditionalWrites } from './conditional-writes.js';
import { ownerPorts } from './owner-adapter.js';
import { PartitionOwners } from './partition-owners.js';
import type { conditionCalls } from './peer-calls.js';
import { PinnedHeads } from './pinned-heads.js';
import { RegisterStores } from './register-stores.js';
import { RegisterSweeper } from './register-sweeper.js';
import { SerialRegisters } from './serial-registers.js';
import { SerialWrites } from './serial-writes.js';
import { SharedBallots } from './shared-ballots.js';

export interface RunningConditions {
  readonly conditions: ConditionalWrites;
  readonly peerHandlers: Handlers<typeof conditionCalls>;
}

export function startConditions(
  host: HostWith<typeof conditionCalls>,
  idempotency: Idempotency,
  consumers: Pick<Consumers, 'registry'>,
  { idempotencyKeysMs }: { readonly idempotencyKeysMs: number },
): RunningConditions {
  const parts = { ...host.process, ...host.local, ...host.cluster, ...host.quorum, ...host.repair };
  const stores = new RegisterStores(parts);
  const shared = new SharedBallots(parts);
  const pins = new PinnedHeads(parts);
  const ports = ownerPorts({
    ...parts,
    pins,
    stores,
    registers: new SerialRegisters(stores, shared),
    idempotency,
    idempotencyKeysMs,
    noteImport: (partition, untilMs) => consumers.registry.stored.noteImport(partition, untilMs),
  });
  const owners = new PartitionOwners(ports);
  const writes = new SerialWrites({ ...parts, owners, ports, registerNameOf: idempotency.registerNameOf });
  const settle = (partition: string) => conditions.head(partition, LOCAL_CALLER, { empties: true });
  const sweeper: RegisterSweeper = new RegisterSweeper({ ...parts, ports, owners, stores, shared, settle });
  const conditions: ConditionalWrites = new ConditionalWrites({
    ...parts,
    ports,
    owners,
    pins,
    writes,
    sweeper,
  });
  host.hooks.closeOnStop(sweeper);
  host.hooks.serveSerialPartitions(conditions);
  idempotency.divert((append, caller) => conditions.appendOnceHere(append, caller));
  return {
    conditions,
    peerHandlers: {
      writeAll: async (input, caller) =>
        await conditions.writeAllHere(unpackConditionalWrites(input), caller),
      serialLoad: async ({ partition, packed, head }) =>
        await conditions.loadHere(partition, decodeItems(packed), head),
      lastRecords: (request, caller) => conditions.lastRecordsHere(request, caller),
      emptyRegisters: () => sweeper.emptyHere(),
      serialHead: ({ partition, empties }, caller) => conditions.headHere(partition, caller, { empties }),
    },
  };
}
