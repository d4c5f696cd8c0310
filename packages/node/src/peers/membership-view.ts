/**
 * This process's view of cluster membership: the current epoch (a numbered version of the member list), and the
 * members' addresses. A node's own states, called standings, are:
 *
 *   waiting --an epoch lists it--> member --an epoch omits it, or has reused its ID--> removed
 *
 * Only a node that was started with `join` begins as `waiting`, and `removed` is final.
 *
 * Invariant: a node's epoch never decreases, and adopting one is synchronous. When `adopt` returns, every component has
 * switched, and requests of other epochs are rejected.
 *
 * Example: a node in epoch 3 learns of epoch 4 from a heartbeat, and adopts it. Its coordinator restarts the requests
 * in flight, and a peer's call that still carries epoch 3 fails with FENCED.
 */

import { type MembershipNote, MendlogError } from '@mendlog/core';
import { type Membership, membersOf, type Roster } from '@mendlog/core/cluster';
import { majorityOf } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import { Waiters } from '@mendlog/transport/timed-waits';
import { InFlight } from '../common/in-flight.ts';

export interface MembershipViewOptions {
  readonly runtime: Runtime;
  /** This process's node ID. On a gateway, it matches no member. */
  readonly self: string;
  /** The configured URLs, by node ID. These nodes are the members in epoch 0. */
  readonly nodes: ReadonlyMap<string, string>;
  readonly replicationFactor: number;
  readonly stored?: MembershipNote | undefined;
  /** The node was started with `join`, and is no member until an epoch says so. */
  readonly joins?: boolean;
  /** Whether the store has records. In epoch 0, that tells an original member from a node that later reused its ID. */
  readonly hasRecords?: () => boolean;
}

/** Whether a node is a member of the cluster, waits to be added, or was removed. A gateway counts as a member. */
export type Standing = 'member' | 'waiting' | 'removed';

/** How long to wait for a new epoch. One normally reaches a node within a round trip. */
const CATCH_UP_MS = 1000;
const RETRIES_MAX = 4;
/** The reason for refusing calls, by standing, for error messages. A member refuses them only if it cannot rejoin. */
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
  readonly #waiters = new Waiters();
  readonly #addressListeners: ((nodeId: string) => void)[] = [];
  readonly #admitted = new InFlight();
  /** The IDs of the members of a later epoch whose heartbeats this node has rejected. */
  #refused: readonly string[] = [];
  #cannotRejoin = false;
  /** Asks the peers for a later epoch. Peers sets this to a function that sends heartbeats at once. */
  fetch = (): void => {};

  constructor(options: MembershipViewOptions) {
    const { nodes, replicationFactor, stored, joins = false } = options;
    this.#options = options;
    const members = [...nodes].map(([id, url]) => ({ id, url, joined: 0 }));
    this.#current = stored?.membership ?? { epoch: 0, base: 0, roster: { members, replicationFactor } };
    this.#standing = stored?.isRemoved ? 'removed' : joins && this.epoch === 0 ? 'waiting' : 'member';
    // Restore each learned address, unless the operator has changed that node's configured URL since it was saved.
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

  /**
   * Whether a cluster lists this node as a member, but the node's store is incompatible with that cluster's. The node
   * then serves no requests.
   */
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

  /** The URL at which this process reaches a member. */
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

  /**
   * Whether `adopt` would switch to this membership: its epoch is later, and this node is a member now or in that
   * epoch. Always false on a removed node.
   */
  isNews(membership: Membership): boolean {
    if (membership.epoch <= this.epoch || this.#standing === 'removed') return false;
    return this.#standing === 'member' || memberOf(membership, this.#options.self) !== undefined;
  }

  /**
   * Records that a sender's epoch cannot be adopted, because the two nodes' stores are incompatible. If this node is
   * still in epoch 0 and that epoch lists it, it stops serving: at once if it is a single node, and otherwise when it
   * has rejected a majority of that epoch's members.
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

  /**
   * Switches to a later epoch and notifies the listeners. The caller must ensure that the epoch was chosen by
   * consensus, and by this cluster.
   */
  adopt(membership: Membership): void {
    if (!this.isNews(membership)) return;
    const before = this.#current;
    this.#standing = this.#isRemovedBy(membership) ? 'removed' : 'member';
    this.#current = membership;
    this.#cannotRejoin = false;
    for (const id of this.#moved.keys())
      if (memberOf(membership, id)?.url !== memberOf(before, id)?.url) this.#moved.delete(id);
    for (const listener of [...this.#listeners]) listener();
    this.#waiters.check();
  }

  /** Resets a gateway to epoch 0, from which it can adopt any epoch, for example after the cluster was restored. */
  rewind(roster: Roster): void {
    this.#current = { epoch: 0, base: 0, roster };
    for (const listener of [...this.#listeners]) listener();
  }

  /** Registers a listener for epoch changes. Listeners are called in the order of their registration. */
  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  onAddress(listener: (nodeId: string) => void): void {
    this.#addressListeners.push(listener);
  }

  /** Tries to catch up with an epoch. Resolves once this process is in it or a later one, or else after CATCH_UP_MS. */
  async reach(epoch: number): Promise<void> {
    if (this.epoch >= epoch) return;
    this.fetch();
    await this.#waiters.until(this.#options.runtime, CATCH_UP_MS, () => this.epoch >= epoch);
  }

  /** Throws FENCED unless `epoch` is the current epoch. */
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

  /** Runs a store operation that belongs to an epoch, and tracks it for drained(). Throws FENCED in any other epoch. */
  within<Result>(epoch: number, change: () => Promise<Result>): Promise<Result> {
    this.expect(epoch);
    return this.#admitted.track(change());
  }

  /** Resolves when the operations that within() has started so far have ended. */
  drained(): Promise<void> {
    return this.#admitted.settled();
  }

  /** Runs idempotent work in the current epoch, and retries it if it fails and the epoch has changed meanwhile. */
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

  /** Throws UNAVAILABLE unless this node is a serving member. The error makes clients and gateways try another node. */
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
    // The epoch omits this node, or gives its ID to a node that joined later. This process can be that later node only
    // if it is in epoch 0 without records, as after a start with an empty directory and the original options.
    return now === undefined || this.epoch > 0 || hasRecords?.() === true;
  }
}

function memberOf(membership: Membership, nodeId: string) {
  return membersOf(membership).find(({ id }) => id === nodeId);
}
