/**
 * The cluster that a client or gateway works with. An address can pass to a stranger (a node of another cluster), so
 * the process remembers its cluster and refuses any other.
 *
 * - At first, it takes the cluster behind a majority of the addresses that it was given, or the only one that responds.
 * - It follows a replacement, as after a restore, once no known address leads to its cluster. The new cluster must be
 *   behind most of the given addresses, or consist of former members at their addresses.
 * - A cluster that had a member's address while most members responded must also have most of the members' addresses.
 *   Otherwise a short outage would pass a process that was given only that address to the stranger.
 *
 * Example: a client is given A, B and C, and the whole cluster stops. A member of another three-node cluster starts at
 * C's address, and is refused. A cluster that is then founded at the addresses of A and B is followed.
 */

import { MendlogError } from '@mendlog/core';
import { type ClusterLabel, isSameCluster } from './cluster-label.ts';
import type { Runtime, Timer } from './runtime.ts';
import { endsWithin } from './timed-waits.ts';

/** What the last attempt to connect to an address has found. */
export interface Sighting {
  readonly url: string;
  /** Whether the process was given the address. It has learned the others from the cluster. */
  readonly isGiven: boolean;
  /** Undefined until the first attempt has ended. */
  readonly isReached: boolean | undefined;
  readonly label?: ClusterLabel | undefined;
  /** Whether the cluster itself lists a member at this address. */
  readonly isListed?: boolean;
  /** Whether the node there has the ID of the member that is known at this address. */
  readonly hasMemberId?: boolean;
}

interface ExpectedClusterOptions {
  readonly runtime: Runtime;
  readonly sightings: () => readonly Sighting[];
  /** Called when a cluster has been chosen, or has replaced the former one. */
  readonly onChosen: (isReplacement: boolean) => void;
}

/** The addresses that lead to one cluster. */
interface Group {
  readonly label: ClusterLabel;
  readonly sightings: Sighting[];
}

/** A choice that is not certain is made only after a wait, in which the silent addresses may still respond. */
interface Choice {
  readonly label: ClusterLabel | undefined;
  readonly isCertain: boolean;
}

const FIRST_CHOICE_MS = 500;
const REPLACEMENT_MS = 2000;

export class ExpectedCluster {
  readonly #options: ExpectedClusterOptions;
  readonly #settled = Promise.withResolvers<void>();
  #label: ClusterLabel | undefined;
  /** Whether a majority of the given addresses has ever led to the cluster, or been listed by it. */
  #isConfirmed = false;
  /** The founders of the clusters that had a member's address while most members responded. */
  readonly #strangers = new Set<string>();
  #isSettled = false;
  #isClosed = false;
  #timer: Timer | undefined;

  constructor(options: ExpectedClusterOptions) {
    this.#options = options;
  }

  /** Undefined until a process has named its cluster. */
  get label(): ClusterLabel | undefined {
    return this.#label;
  }

  /** Whether the first choice has been made. Until then, no process that was reached may be believed. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  /** The error for addresses that lead to several clusters, while none of them can be chosen. */
  get conflict(): MendlogError | undefined {
    const groups = this.#isSettled ? [] : groupsOf(this.#options.sightings());
    if (groups.length < 2) return undefined;
    const urls = groups.map(({ sightings }) => sightings.map(({ url }) => url).join(', '));
    const why = `the addresses lead to different clusters (${urls.join('; ')}): give only those of one`;
    return new MendlogError('UNREACHABLE', why, { details: { refused: 'cluster' } });
  }

  /** Resolves when the first choice has been made, on timeout or on `close()`. */
  async untilSettled(timeoutMs: number): Promise<void> {
    if (!this.#isSettled) await endsWithin(this.#options.runtime, timeoutMs, this.#settled.promise);
  }

  /** Returns why the process at `url` must not be used. One that belongs to no cluster yet may still found another. */
  refusalOf(url: string, label: ClusterLabel | undefined): MendlogError | undefined {
    // @mutation stranger-trusted
    if (this.#label === undefined || label === undefined || isSameCluster(this.#label, label))
      return undefined;
    const what = label.founders.length > 0 ? 'belongs to another cluster' : 'has not joined the cluster';
    return new MendlogError('UNREACHABLE', `the process at ${url} ${what}`, {
      details: { refused: 'cluster' },
    });
  }

  /** Call it whenever a sighting has changed. */
  review(hasWaited = false): void {
    if (this.#isClosed) return;
    const { runtime, sightings } = this.#options;
    const known = this.#label;
    const all = sightings();
    const choice = known === undefined ? firstChoice(all) : this.#replacementOf(known, all);
    if (choice !== undefined && !choice.isCertain && !hasWaited) {
      const waitMs = known === undefined ? FIRST_CHOICE_MS : REPLACEMENT_MS;
      this.#timer ??= runtime.setTimeout(() => this.review(true), waitMs);
      return;
    }
    runtime.clearTimeout(this.#timer);
    this.#timer = undefined;
    if (choice === undefined || (choice.label === undefined && this.#isSettled)) return;
    this.#label = choice.label;
    this.#isConfirmed = known !== undefined || hasGivenMajority(leadingTo(choice.label, all), all);
    this.#isSettled = true;
    this.#settled.resolve();
    this.#options.onChosen(known !== undefined);
  }

  close(): void {
    this.#isClosed = true;
    this.#options.runtime.clearTimeout(this.#timer);
    this.#settled.resolve();
  }

  #replacementOf(known: ClusterLabel, all: readonly Sighting[]): Choice | undefined {
    const own = leadingTo(known, all);
    const latest = own.reduce((best, { label = best }) => (label.epoch > best.epoch ? label : best), known);
    this.#label = latest;
    this.#isConfirmed ||= hasGivenMajority([...own, ...all.filter(({ isListed }) => isListed)], all);
    const isReachable =
      own.length > 0 || all.some(({ isReached, label }) => isReached && label === undefined);
    const others = groupsOf(all.filter((one) => !own.includes(one)));
    if (this.#isConfirmed && hasMemberMajority(own, all))
      for (const { label, sightings } of others)
        if (sightings.some(isMemberAddress))
          for (const founder of label.founders) this.#strangers.add(founder);
    const rival = others.find(({ label, sightings }) => {
      if (isLoneFounder(label) && latest.epoch > 0 && latest.size > 1) return false;
      const isStranger =
        label.founders.some((founder) => this.#strangers.has(founder)) && !hasMemberMajority(sightings, all);
      // The first choice may have been a stranger that was the only one to respond.
      if (!isStranger && hasGivenMajority(sightings, all)) return !isReachable || !this.#isConfirmed;
      const members = sightings.filter(({ hasMemberId }) => hasMemberId);
      return (
        !isReachable && members.length >= label.size && givenIn(all).some((one) => members.includes(one))
      );
    });
    return rival && { label: rival.label, isCertain: rival.sightings.length === all.length };
  }
}

/** The choice has no label if the processes that were reached name no cluster. */
function firstChoice(all: readonly Sighting[]): Choice | undefined {
  const given = givenIn(all);
  const reached = given.filter(({ isReached }) => isReached);
  if (reached.length === 0) return undefined;
  const named = groupsOf(reached);
  const groups = named.length > 0 ? named : groupsOf(all);
  const winner = groups.find(({ sightings }) => hasGivenMajority(sightings, all));
  if (winner !== undefined) return { label: winner.label, isCertain: true };
  const [only, other] = groups.every(({ label }) => isLoneFounder(label))
    ? groups
    : groups.filter(({ label }) => !isLoneFounder(label));
  if (other !== undefined) return undefined;
  const hasTriedAll = given.every(({ isReached }) => isReached !== undefined);
  return {
    label: only?.label,
    isCertain: hasTriedAll || (only === undefined && hasGivenMajority(reached, all)),
  };
}

/** A single node that has never had a peer may be the first node of a larger cluster, on a new disk. */
function isLoneFounder({ size, epoch }: ClusterLabel): boolean {
  return size === 1 && epoch === 0;
}

/** Once all given addresses have left the cluster, the learned ones take their place. */
function givenIn(all: readonly Sighting[]): readonly Sighting[] {
  return all.some(({ isGiven }) => isGiven) ? all.filter(({ isGiven }) => isGiven) : all;
}

function hasGivenMajority(some: readonly Sighting[], all: readonly Sighting[]): boolean {
  const given = givenIn(all);
  return 2 * given.filter((one) => some.includes(one)).length > given.length;
}

function isMemberAddress({ isListed, hasMemberId }: Sighting): boolean {
  return isListed === true || hasMemberId === true;
}

function hasMemberMajority(some: readonly Sighting[], all: readonly Sighting[]): boolean {
  return 2 * some.filter(isMemberAddress).length > all.filter(isMemberAddress).length;
}

function leadingTo(cluster: ClusterLabel | undefined, all: readonly Sighting[]): Sighting[] {
  return all.filter(({ isReached, label }) => isReached && cluster && label && isSameCluster(cluster, label));
}

function groupsOf(sightings: readonly Sighting[]): Group[] {
  const groups: Group[] = [];
  for (const sighting of sightings) {
    const { isReached, label } = sighting;
    if (!isReached || !label?.founders.length) continue;
    const group = groups.find((one) => isSameCluster(one.label, label));
    if (group === undefined) groups.push({ label, sightings: [sighting] });
    else group.sightings.push(sighting);
  }
  return groups;
}
