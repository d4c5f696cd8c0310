/** Idempotency keys: an append that is repeated with the same key is stored once. */

import { isSerialPartition } from '@mendlog/core';
import { IDEMPOTENCY_PARTITION } from '@mendlog/core/extensions';
import { SharedRounds } from '../../common/shared-rounds.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { KeyedAppend, KeyedResult } from '../../protocol/record-service.ts';
import { LOCAL_CALLER, type RequestCaller } from '../../protocol/request-caller.ts';
import type { RegisterStore } from '../../quorum/compare-and-set-register.ts';
import { GroupWriter } from '../../quorum/group-writer.ts';
import type { HostWith } from '../../replica/extension-host.ts';
import { executeAtOnce, KeyedAppends } from './append-once-per-key.ts';
import { FirstUses } from './first-uses.ts';
import { KeyNames } from './key-names.ts';
import type { idempotencyCalls } from './peer-calls.ts';
import { RecordedDrops } from './recorded-drops.ts';
import { registerStores } from './register-store.ts';
import { routeKeyedAppend } from './route-keyed-append.ts';

/** Executes an append in place of this extension, or returns undefined to leave it to this one. */
type Diversion = (append: KeyedAppend, caller: RequestCaller) => Promise<KeyedResult> | undefined;

export interface Idempotency {
  readonly peerHandlers: Handlers<typeof idempotencyCalls>;
  readonly registersIn: (partition: string) => RegisterStore;
  readonly keyNames: KeyNames;
  readonly drops: Pick<RecordedDrops, 'droppedTo'>;
  /** Offers each append that this node is to execute to another extension first. */
  divert(diversion: Diversion): void;
}

export function startIdempotency(host: HostWith<typeof idempotencyCalls>): Idempotency {
  const { runtime, records } = host;
  const writer = new GroupWriter(runtime, records);
  const rounds = new SharedRounds(runtime, { waitMsMax: 50, gather: () => runtime.nextIteration() });
  const registersIn = registerStores({ ...host, writer, rounds });
  const registers = registersIn(IDEMPOTENCY_PARTITION);
  const drops = new RecordedDrops({ ...host, writer, registers });
  const firstUses = new FirstUses({ ...host, writer, registers, rounds });
  const keyNames = new KeyNames(host);
  const keyedAppends = new KeyedAppends({ ...host, firstUses, keyNames, writer, registers, drops });
  let diverted: Diversion | undefined;
  const executeHere: KeyedAppends['execute'] = (append, caller) =>
    diverted?.(append, caller) ?? keyedAppends.execute(append, caller);
  const execute: KeyedAppends['execute'] = (request, caller) =>
    isSerialPartition(request.partition)
      ? executeAtOnce(request, (append) => executeHere(append, caller))
      : executeHere(request, caller);
  const routes = { ...host, execute, keyNames };
  host.hooks.serveKeyedAppends((append, caller = LOCAL_CALLER) => routeKeyedAppend(routes, append, caller));
  host.hooks.beforeForgettingDrops((partitions) => drops.keep(partitions));
  return {
    peerHandlers: { appendOnce: execute },
    registersIn,
    keyNames,
    drops,
    divert(diversion) {
      diverted = diversion;
    },
  };
}
