/** The peer call for idempotency keys. */

import { mutation } from '../../protocol/peer-call.js';
import { FORWARDED } from '../../protocol/peer-calls/shapes.js';
import type { KeyedResult } from '../../protocol/record-service.js';
import { KeyedAppendInput } from '../../protocol/schemas.js';
import type { PeersWith } from '../../replica/extension-host.js';

export const idempotencyCalls = {
  /** A forwarded append with an idempotency key. */
  appendOnce: mutation(KeyedAppendInput, FORWARDED).returns<KeyedResult>(),
};

export type IdempotencyPeers = PeersWith<typeof idempotencyCalls>;
