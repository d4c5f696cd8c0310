/**
 * The epoch that this process is in, and the addresses of its members. Adopting an epoch is synchronous: when `adopt`
 * returns, every part has switched, and requests of other epochs are rejected.
 */

import type { MembershipNote } from '@mendlog/core';
import { MendlogError } from '@mendlog/core';
import type { Roster } from '@mendlog/core/cluster';
import { type Membership, membersOf } from '@mendlog/core/cluster';
import { majorityOf } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import { InFlight } from '../common/in-flight.js';

export interface MembershipViewOptions {
  readonly runtime: Runtime;
  /** Matches no member on a gateway. */
  readonly self: string;
  /** The configured URLs. They are the members in epoch 0. */
  readonly nodes: ReadonlyMap<string, string>;
  readonly replicationFactor: number;
  readonly stored?: MembershipNote | undefined;
  /** The node was started with `join`, and is no member until an epoch says so. */
  readonly joins?: boolean;
  /** Whether the store has records, which a node that joined later cannot have had in epoch 0. */
  readonly hasRecords?: () => boolean;
}

/** A gateway counts as a member. */
export type Standing = 'member' | 'waiting' | 'removed';

/** How long to wait for a new epoch. One normally reaches a node within a round trip. */
const CATCH_UP_MS = 1000;
const RETRIES_MAX = 4;
/** Why a node of each standing refuses calls. A member does so only if it cannot rejoin. */
const NOT_SERVING: Readonly<Record<Standing, string>> = {
  member: 'belongs to a cluster that it cannot rejoin with this data directory (see its log)',
  waiting: 'is waiting to be added to a cluster',
  removed: 'was removed from the cluster',
};

export class MembershipView {
  readonly #options: MembershipViewOptions;
  #current: Membership;
  #standing: Standing;
  /** The URLs that members have advertised since they were added. */
  readonly #moved = new Map<string, string>();
  readonly #listeners = new Set<() => void>();
  readonly #addressListeners: ((nodeId: string) => void)[] = [];
  readonly #admitted = new InFlight();
  /** The members of a later epoch whose heartbeats this node has refused. */
  #refused: readonly string[] = [];
  #cannotRejoin = false;
  /** Set by the failure detector, whose heartbeats fetch epochs. */
  fetch = (): void => {};

  constructor(options: MembershipViewOptions) {
    const { nodes, replicationFactor, stored, joins = false } = options;
    this.#options = options;
    const members = [...nodes].map(([id, url]) => ({ id, url, joined: 0 }));
    this.#current = stored?.membership ?? { epoch: 0, base: 0, roster: { members, replicationFactor } };
    this.#standing = stored?.isRemoved ? 'removed' : joins && this.epoch === 0 ? 'waiting' : 'member';
    // An address that the operator has changed since takes precedence.
    for (const { id, url, configured } of stored?.addresses ?? [])
      if (configured === nodes.get(id)) this.#moved.set(id, url);
  }

  get current(): Membership {
    return this.#current;
  }

  get epoch(): number {
    return this.#current.epoch;
  }

  get standing(): Standing {
    return this.#standing;
  }

  /** A cluster counts this node as a member, and their stores are at odds. It then serves nobody. */
  get cannotRejoin(): boolean {
    return this.#cannotRejoin;
  }

  get isServing(): boolean {
    return this.#standing === 'member' && !this.#cannotRejoin;
  }

  get isJoint(): boolean {
    return this.#current.move?.phase === 'joint';
  }

  get addresses(): NonNullable<MembershipNote['addresses']> {
    return [...this.#moved].map(([id, url]) => ({ id, url, configured: this.#options.nodes.get(id) }));
  }

  /** Where this process reaches a member. */
  urlOf(nodeId: string): string {
    return this.#moved.get(nodeId) ?? this.#options.nodes.get(nodeId) ?? this.advertisedBy(nodeId);
  }

  /** The last URL that a member is known to have given for itself. */
  advertisedBy(nodeId: string): string {
    if (nodeId === this.#options.self) return this.#options.nodes.get(nodeId) ?? '';
    return this.#moved.get(nodeId) ?? memberOf(this.#current, nodeId)?.url ?? '';
  }

  setUrl(nodeId: string, url: string): void {
    this.#moved.set(nodeId, url);
    for (const listener of this.#addressListeners) listener(nodeId);
  }

  /** Whether `adopt` would take this epoch. */
  isNews(membership: Membership): boolean {
    if (membership.epoch <= this.epoch || this.#standing === 'removed') return false;
    return this.#standing === 'member' || memberOf(membership, this.#options.self) !== undefined;
  }

  /**
   * Call when a sender's epoch cannot be adopted, because their stores are at odds. A node that was started from its
   * original options gives way if it is alone, or once a majority of that epoch has called.
   */
  refused(sender: string, membership: Membership): void {
    if (this.epoch > 0 || [sender, this.#options.self].some((id) => memberOf(membership, id) === undefined))
      return;
    const { members } = membership.roster;
    this.#refused = members.flatMap(({ id }) => (id === sender || this.#refused.includes(id) ? id : []));
    if (this.#current.roster.members.length === 1 || this.#refused.length >= majorityOf(members.length))
      this.stopServing();
  }

  /** Refuses to serve until an epoch is adopted. */
  stopServing(): void {
    this.#cannotRejoin = true;
  }

  /** The epoch must have been chosen, and in this cluster. */
  adopt(membership: Membership): void {
    if (!this.isNews(membership)) return;
    const before = this.#current;
    this.#standing = this.#isRemovedBy(membership) ? 'removed' : 'member';
    this.#current = membership;
    this.#cannotRejoin = false;
    for (const id of this.#moved.keys())
      if (memberOf(membership, id)?.url !== memberOf(before, id)?.url) this.#moved.delete(id);
    for (const listener of [...this.#listeners]) listener();
  }

  /** Returns a gateway to epoch 0, from which it adopts any other. */
  rewind(roster: Roster): void {
    this.#current = { epoch: 0, base: 0, roster };
    for (const listener of [...this.#listeners]) listener();
  }

  /** Listeners are called in the order of their registration. */
  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  onAddress(listener: (nodeId: string) => void): void {
    this.#addressListeners.push(listener);
  }

  /** Resolves once this process is in the epoch or a later one, or after a short wait. */
  async reach(epoch: number): Promise<void> {
    if (this.epoch >= epoch) return;
    const { runtime } = this.#options;
    this.fetch();
    await new Promise<void>((resolve) => {
      const end = (): void => {
        runtime.clearTimeout(timer);
        this.#listeners.delete(check);
        resolve();
      };
      const check = (): void => {
        if (this.epoch >= epoch) end();
      };
      const timer = runtime.setTimeout(end, CATCH_UP_MS);
      this.#listeners.add(check);
    });
  }

  /** Throws FENCED in any other epoch. */
  expect(epoch: number): void {
    if (epoch === this.epoch) return;
    throw new MendlogError(
      'FENCED',
      `the members are changing: a request of epoch ${epoch} met epoch ${this.epoch}`,
      {
        details: { epoch: this.epoch },
      },
    );
  }

  /** Starts a change of the store that belongs to an epoch. Throws FENCED in any other. */
  within<Result>(epoch: number, change: () => Promise<Result>): Promise<Result> {
    this.expect(epoch);
    return this.#admitted.track(change());
  }

  /** Resolves when the changes that were started so far have ended. */
  drained(): Promise<void> {
    return this.#admitted.settled();
  }

  /** Repeats idempotent work that has failed while the epoch changed. */
  async retried<Result>(work: (epoch: number) => Promise<Result>): Promise<Result> {
    for (let retries = 0; ; retries++) {
      const { epoch } = this;
      try {
        return await work(epoch);
      } catch (thrown) {
        if (epoch === this.epoch || retries >= RETRIES_MAX) throw thrown;
      }
    }
  }

  /** Throws UNAVAILABLE, marked so that clients and gateways take the call to another node. */
  expectMember(): void {
    if (this.isServing) return;
    const state = NOT_SERVING[this.#cannotRejoin ? 'member' : this.#standing];
    throw new MendlogError(
      'UNAVAILABLE',
      `${this.#options.self} ${state}: nothing was written; use a member`,
      {
        details: { isDraining: true, isRemoved: this.#standing === 'removed' },
      },
    );
  }

  #isRemovedBy(membership: Membership): boolean {
    const { self, hasRecords } = this.#options;
    const [before, now] = [memberOf(this.#current, self), memberOf(membership, self)];
    if (before === undefined || this.#standing === 'waiting' || now?.joined === before.joined) return false;
    // Its ID has been used again, unless the directory is empty and only started with the original options.
    return now === undefined || this.epoch > 0 || hasRecords?.() === true;
  }
}

function memberOf(membership: Membership, nodeId: string) {
  return membersOf(membership).find(({ id }) => id === nodeId);
}
