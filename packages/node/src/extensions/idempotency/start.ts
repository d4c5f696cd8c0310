/** Idempotency keys: an append that is repeated with the same key is stored once. */

import type { Handlers } from '../../protocol/handler-types.js';
import { LOCAL_CALLER } from '../../protocol/request-caller.js';
import { GroupWriter } from '../../quorum/group-writer.js';
import type { HostWith } from '../../replica/extension-host.js';
import { KeyedAppends } from './keyed-appends.js';
import type { idempotencyCalls } from './peer-calls.js';
import { RecordedDrops } from './recorded-drops.js';
import { registerStore } from './register-store.js';
import { routeKeyedAppend } from './route-keyed-append.js';

export function startIdempotency(host: HostWith<typeof idempotencyCalls>): {
  readonly peerHandlers: Handlers<typeof idempotencyCalls>;
} {
  const { runtime } = host.process;
  const { peers, placement, catalog, entries } = host.cluster;
  const { records, coordinator, survey, levelOf } = host.quorum;
  const writer = new GroupWriter(runtime, records);
  const registers = registerStore({ runtime, writer, records, coordinator, survey });
  const drops = new RecordedDrops({ catalog, entries, survey, writer, registers });
  const keyedAppends = new KeyedAppends({ runtime, records, writer, registers, placement, drops, levelOf });
  const routes = { runtime, peers, placement, keyedAppends };
  host.hooks.serveKeyedAppends((append, caller = LOCAL_CALLER) => routeKeyedAppend(routes, append, caller));
  host.hooks.beforeForgettingDrops((partitions) => drops.keep(partitions));
  return { peerHandlers: { appendOnce: (append, caller) => keyedAppends.execute(append, caller) } };
}
