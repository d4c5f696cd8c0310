/** Dispatches calls on binary connections according to their declarations. */

import { MendlogError } from '@mendlog/core';
import { encodeInSlices } from '@mendlog/transport/long-lists';
import { refusalOfCall } from '@mendlog/transport/previous-release';
import type { ServedConnectionsOptions } from '@mendlog/transport/served-connections';
import type { CallType } from '../../protocol/call-policy.ts';
import type { TailPacing } from '../../protocol/request-caller.ts';
import type { Declaration } from '../calls/call-pipeline.ts';
import { admit, type CallContext, type CallRequest, handleAdmitted } from '../calls/call-pipeline.ts';
import { errorShapeOf } from '../calls/error-shape.ts';
import type { GuardedRequest, RequestGuard } from './authenticate-and-rate-limit.ts';
import { callContext, type ServerContext } from './call-context.ts';

export interface IncomingCall extends CallRequest {
  readonly type: CallType;
}

/** Returns the callbacks that admit binary connections and serve their calls, independent of the network transport. */
export function binaryEndpoint<Request extends GuardedRequest>(
  declarations: ReadonlyMap<string, Declaration>,
  guard: RequestGuard,
  server: ServerContext,
  pacingOf?: (request: Request) => TailPacing,
): Omit<ServedConnectionsOptions<Request>, 'faults'> {
  return {
    admit: (request) => guard.refusalOfConnection(request),
    isPeer: (request) => guard.isPeer(request),
    isRevoked: (request) => guard.isRevoked(request),
    handlerFor(request) {
      const caller = guard.callerOf(request);
      const paced = pacingOf?.(request);
      return (call) =>
        dispatchCall(
          declarations,
          callContext(server, caller, call.type === 'subscription' ? { ...call, paced } : call),
          call,
        );
    },
    toErrorShape: errorShapeOf,
  };
}

/** Resolves to the response or subscription items. Throws NOT_FOUND; see also admit(), handleAdmitted(). */
export async function dispatchCall(
  declarations: ReadonlyMap<string, Declaration>,
  ctx: CallContext,
  call: IncomingCall,
): Promise<unknown> {
  const { type, path } = call;
  const declared = declarations.get(path);
  if (declared?.type !== type)
    throw refusalOfCall(path) ?? new MendlogError('NOT_FOUND', `unknown ${type} ${path}`);
  if (declared.scope === 'peers' && !ctx.identity.isPeer)
    throw new MendlogError('UNAUTHORIZED', 'peer procedures require the cluster secret');
  admit(ctx, path, declared);
  const response = await handleAdmitted(ctx, call, declared);
  return declared.hasLongLists ? await encodeInSlices(response as object, ctx.clock) : response;
}
