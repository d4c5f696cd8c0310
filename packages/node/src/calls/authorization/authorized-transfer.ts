/** A token can export what it may read. Storing records under their own versions, and hashes of tokens, are not for it. */
import { MendlogError } from '@mendlog/core';
import type { Handlers } from '../../replication/protocol/handler-types.js';
import { expectPartition, type Identity } from '../../replication/protocol/identity.js';
import type { transfer } from '../transfer/procedures.js';
import { fullName } from './authorized-records.js';

type TransferHandlers = Handlers<typeof transfer>;

export function authorizedTransfer(identity: Identity, handlers: TransferHandlers): TransferHandlers {
  const readable = <Input extends { readonly partition: string }>(input: Input): Input => {
    expectPartition(identity, 'read', input.partition);
    return { ...input, partition: fullName(identity, input.partition) };
  };
  const refuse = (): never => {
    throw new MendlogError('FORBIDDEN', 'backups, restores and imports need the cluster secret, not a token');
  };
  return {
    describe: (input, caller) => handlers.describe(readable(input), caller),
    segments: (input, caller) => handlers.segments(readable(input), caller),
    load: refuse,
    tokens: refuse,
    loadTokens: refuse,
  };
}
