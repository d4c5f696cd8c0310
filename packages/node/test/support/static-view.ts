import { systemRuntime } from '@mendlog/transport/system-runtime';
import { MembershipView } from '../../src/peers/membership-view.ts';

/** The view of a cluster whose members never change. */
export function staticView(): MembershipView {
  return new MembershipView({ runtime: systemRuntime, self: 'n1', nodes: new Map(), replicationFactor: 3 });
}
