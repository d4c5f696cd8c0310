/** The peer call for idempotency keys. */

import { mutation } from '../../protocol/peer-call.ts';
import { FORWARDED } from '../../protocol/peer-calls/shapes.ts';
import type { KeyedResult } from '../../protocol/record-service.ts';
import { KeyedAppendInput } from '../../protocol/schemas.ts';
import type { PeersWith } from '../../replica/extension-host.ts';

export const idempotencyCalls = {
  /** A forwarded append with an idempotency key. */
  appendOnce: mutation(KeyedAppendInput, FORWARDED).returns<KeyedResult>(),
};

export type IdempotencyPeers = PeersWith<typeof idempotencyCalls>;
