/** The peer call for idempotency keys. */

import type { PeersWith } from '../../peers/peers.js';
import { mutation } from '../../protocol/peer-call.js';
import { FORWARDED } from '../../protocol/peer-calls/shapes.js';
import type { KeyedResult } from '../../protocol/record-service.js';
import { KeyedAppendInput } from '../../protocol/schemas.js';

export const idempotencyCalls = {
  /** A forwarded append with an idempotency key. */
  appendOnce: mutation(KeyedAppendInput, FORWARDED).returns<KeyedResult>(),
};

export type IdempotencyPeers = PeersWith<typeof idempotencyCalls>;
