/** Answers a call of a binary connection by its declaration. */
import { MendlogError } from '@mendlog/core';
import type { Needs } from '../access/identity.js';
import { binaryCalls } from '../calls/all-calls.js';
import { type Asked, admit, answerAdmitted, type CallContext, type Shapes } from './procedure.js';

interface Declared extends Shapes {
  readonly type: 'query' | 'mutation' | 'subscription';
  readonly needs: Needs;
}

const declaredCalls: ReadonlyMap<string, Declared> = new Map(
  Object.entries(binaryCalls).flatMap(([subject, calls]) =>
    Object.entries(calls).map(([name, { declared }]): [string, Declared] => [`${subject}.${name}`, declared]),
  ),
);

export interface AskedCall extends Asked {
  readonly type: Declared['type'];
}

/** Resolves to the answer; of a subscription, to its items. Throws NOT_FOUND, and as admit() and answerAdmitted(). */
export async function answerCall(ctx: CallContext, asked: AskedCall): Promise<unknown> {
  const { type, path } = asked;
  const declared = declaredCalls.get(path);
  if (declared?.type !== type) throw new MendlogError('NOT_FOUND', `there is no ${type} ${path}`);
  if (path.startsWith('peer.') && !ctx.identity.isPeer)
    throw new MendlogError('UNAUTHORIZED', 'the peer procedures need the cluster secret');
  admit(ctx, path, declared.needs);
  return await answerAdmitted(ctx, asked, declared);
}
