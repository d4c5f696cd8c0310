/** Conditional writes: in a serial partition, one owner decides each batch of writes before it is stored. */

import { decodeItems, decodePacked, MendlogError } from '@mendlog/core';
import { holdsBallots } from '@mendlog/core/extensions';
import { unpackConditionalWrites } from '../../protocol/conditional-writes.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import { LOCAL_CALLER } from '../../protocol/request-caller.ts';
import type { HostWith } from '../../replica/extension-host.ts';
import type { Consumers } from '../consumers/start.ts';
import type { Idempotency } from '../idempotency/start.ts';
import { Acceptor } from './acceptor.ts';
import { ConditionalWrites } from './conditional-writes.ts';
import { ownerPorts } from './owner-adapter.ts';
import { PartitionOwners } from './partition-owners.ts';
import type { conditionCalls } from './peer-calls.ts';
import { PinnedHeads } from './pinned-snapshots.ts';
import { Proposer } from './proposer.ts';
import { RegisterStores } from './register-stores.ts';
import { RegisterSweeper } from './register-sweeper.ts';
import { SerialRegisters } from './serial-registers.ts';
import { SerialWrites } from './serial-writes.ts';
import { SharedBallots } from './shared-ballots.ts';
import { SnapshotReads } from './snapshot-reads.ts';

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
  const stores = new RegisterStores(host);
  const shared = new SharedBallots(host);
  const acceptor = new Acceptor(host);
  const local = { ...host, stores, acceptor, pins: new PinnedHeads(host) };
  const parts = { ...local, proposer: new Proposer(local) };
  const ports = ownerPorts({
    ...parts,
    registers: new SerialRegisters({ ...parts, shared }),
    idempotency,
    idempotencyKeysMs,
    noteImport: (partition, untilMs) => consumers.registry.stored.noteImport(partition, untilMs),
  });
  const owners = new PartitionOwners(ports);
  const writes = new SerialWrites({ ...host, owners, ports, keyNames: idempotency.keyNames });
  const settle = (partition: string): Promise<number> =>
    conditions.head(partition, LOCAL_CALLER, { empties: true });
  const sweeper = new RegisterSweeper({ ...parts, ports, owners, shared, settle });
  const snapshots = new SnapshotReads(parts);
  const conditions = new ConditionalWrites({ ...parts, ports, owners, snapshots, writes, sweeper });
  host.hooks.closeOnStop(sweeper);
  host.hooks.serveSerialPartitions(conditions);
  idempotency.divert((append, caller) => conditions.appendOnceHere(append, caller));
  return {
    conditions,
    peerHandlers: {
      async accept({ packed, claims, first }) {
        host.pacer.noteCall(packed.length);
        const offers = decodePacked(packed).map((state, i) => {
          const claim = claims[i];
          if (claim && state.ends.length === 1 && holdsBallots(state.partition)) return { ...claim, state };
          throw new MendlogError('MALFORMED', 'an offer needs a ballot, and one state of a register');
        });
        return { votes: await acceptor.acceptFrom(offers, first), position: host.lineage.position };
      },
      promise: ({ home, ballot, replicas }) => acceptor.promise(home, { ballot, replicas }),
      writeAll: async (input, caller) =>
        await conditions.writeAllHere(unpackConditionalWrites(input), caller),
      serialLoad: async ({ partition, packed, head }) =>
        await conditions.loadHere(partition, decodeItems(packed), head),
      lastRecords: (request, caller) => conditions.lastRecordsHere(request, caller),
      snapshotPage: (request, caller) => conditions.snapshotPageHere(request, caller),
      emptyRegisters: () => sweeper.emptyHere(),
      serialHead: ({ partition, ...purpose }, caller) => conditions.headHere(partition, caller, purpose),
    },
  };
}
