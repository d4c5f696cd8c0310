/**
 * Applies the retention rules to the partitions that this node leads.
 *
 *   plan --> ask the replicas how far to trim --> fence them there and ask again --> confirm the rule --> trim
 *
 * A fenced replica refuses new writes up to the fence's counter. Once a majority is fenced, every record up to the
 * fence that a quorum has acknowledged, or ever will, is on at least one of them. Any replica can lower the counter to
 * trim to, and none can raise it.
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import { type RetentionRule, rulesText } from '@mendlog/core/extensions';
import { majorityOf } from '@mendlog/core/quorum';
import type { Uses } from '../../replica/extension-host.ts';
import type { ConsumerLimit } from '../consumers/hold-back-retention.ts';
import type { Clearance, ClearanceRequest, Expiry } from './messages.ts';
import type { RetentionPeers } from './peer-calls.ts';
import type { ReplicaUsage } from './replica-usage.ts';
import { groupByRule, type HeldBy, type PlanParts, planRule } from './rule-planner.ts';

interface RuleEnforcerOptions
  extends PlanParts,
    Uses<'log' | 'observer' | 'placement' | 'clocks' | 'catalog' | 'changes'> {
  readonly peers: RetentionPeers;
  readonly usage: ReplicaUsage;
  readonly consumerLimit: ConsumerLimit;
  /** Syncs a partition with a peer, and resolves to whether the session was complete. */
  readonly compare: (partition: string, nodeId: string) => Promise<boolean>;
}

interface Pass {
  readonly rules: readonly RetentionRule[];
  readonly onTrim: ((partition: string, counter: number) => void) | undefined;
}

/** How many partitions are trimmed concurrently, so that they share flushes. */
const PARTITIONS_AT_ONCE = 16;
/**
 * The most records that one pass trims from a partition that waits for a consumer, because each record is compared with
 * the consumer's position.
 */
const AWAITED_RECORDS_MAX = 1_000_000;

export class RuleEnforcer {
  readonly #options: RuleEnforcerOptions;

  constructor(options: RuleEnforcerOptions) {
    this.#options = options;
  }

  /**
   * Applies each rule once. Resolves to the partitions that keep records beyond their rule, each with the reason. Never
   * rejects.
   */
  async runPass(isStopped: () => boolean): Promise<Map<string, HeldBy>> {
    const { catalog, clocks, usageSurvey, observer } = this.#options;
    const pass = { rules: catalog.rules, onTrim: observer?.rulePass() };
    const held = new Map<string, HeldBy>();
    const { partitions } = await usageSurvey.all({
      patterns: pass.rules.map(({ pattern }) => pattern),
      checkpoints: false,
    });
    for (const [rule, sizes] of groupByRule(this.#options.rules, pass.rules, partitions)) {
      if (isStopped() || !sizes.some(({ partition }) => this.#leads(partition))) continue;
      // @mutation rule-uses-own-clock
      const nowMs = clocks.trustedMs();
      const plans = await planRule(this.#options, [rule, sizes], nowMs).catch(
        this.#warn({ rule: rule.pattern }),
      );
      const left = plans?.filter(({ size }) => this.#leads(size.partition)) ?? [];
      while (left.length > 0 && !isStopped())
        await Promise.all(
          left.splice(0, PARTITIONS_AT_ONCE).map(async ({ expiry, heldBy }) => {
            const { partition } = expiry;
            const reason = (await this.#trim(expiry, pass).catch(this.#warn({ partition }))) ?? heldBy;
            if (reason !== undefined) held.set(partition, reason);
          }),
        );
    }
    return held;
  }

  async #trim(expiry: Expiry, pass: Pass): Promise<HeldBy | undefined> {
    const { peers, catalog, changes, rules, usage, consumerLimit } = this.#options;
    const { partition, from } = expiry;
    const { epoch } = peers.view;
    const { waitFor } = catalog.optionsOf(partition);
    // Usually nothing has expired, which this node can tell alone.
    const own = await usage.clearance(expiry).catch(() => undefined);
    const clearances = own !== undefined && own.to < from ? [own] : [...(await this.#ask(expiry)).values()];
    const cleared = lowestOf(clearances);
    const byKey = clearances.some(({ isHeldByKey }) => isHeldByKey) ? 'key' : undefined;
    if (cleared < from) return byKey;

    const wanted = waitFor === undefined ? cleared : Math.min(cleared, from + AWAITED_RECORDS_MAX);
    // @mutation rule-ignores-consumer
    const handled = await consumerLimit
      .trimLimit(partition)(wanted)
      .catch(() => from - 1);
    const heldBy = handled < wanted ? 'consumer' : byKey;
    if (handled < from) return heldBy;
    const purgedTo = Math.max(...clearances.map((clearance) => clearance.purgedTo));
    const to = await changes.removableTo(partition, handled);
    const counter = await this.#fence({ ...expiry, to, fence: { purgedTo } });

    const current = await rules.current([partition]);
    const isUnchanged =
      rulesText(current) === rulesText(pass.rules) &&
      rules.ruleOf(current, partition) !== undefined &&
      catalog.optionsOf(partition).waitFor === waitFor;
    if (!isUnchanged || counter < from) return heldBy;
    peers.view.expect(epoch);
    pass.onTrim?.(partition, counter);
    await changes.trimReplicas(partition, counter);
    return heldBy;
  }

  /** Fences a majority of the replicas, and resolves to the counter up to which a trim is safe. */
  async #fence(request: ClearanceRequest): Promise<number> {
    const { partition } = request;
    const clearances = await this.#ask(request);
    const fenced = [...clearances].flatMap(([nodeId, { isFenced }]) => (isFenced ? nodeId : []));
    this.#expectMajority(partition, fenced.length);
    if ([...clearances.values()].some(({ hasKeys }) => hasKeys)) await this.#spreadKeys(partition, fenced);
    return lowestOf([...clearances.values()]);
  }

  /**
   * Syncs the partition among these replicas. A key's old value may be trimmed only once the write that replaced it is
   * on a majority, or reads could find neither.
   */
  async #spreadKeys(partition: string, nodeIds: readonly string[]): Promise<void> {
    const { peers, compare } = this.#options;
    const others = nodeIds.filter((nodeId) => nodeId !== peers.self);
    // The first round collects the records here, and the second passes them on.
    for (const nodeId of [...others, ...others.slice(0, -1)])
      if (!(await compare(partition, nodeId)))
        throw new MendlogError('UNAVAILABLE', `the repair with ${nodeId} was incomplete`);
  }

  /**
   * Asks the replicas how far each allows a trim. Asks all live ones, so that a write at consistency ONE is seen too.
   */
  async #ask(request: ClearanceRequest): Promise<Map<string, Clearance>> {
    const { peers, placement, usage } = this.#options;
    const clearances = new Map<string, Clearance>();
    const live = peers.worthWaitingFor(placement.replicaSet(request.partition));
    const askOne = (nodeId: string): Promise<Clearance> =>
      nodeId === peers.self
        ? usage.clearance(request)
        : peers.connectionTo(nodeId).call.peer.clearance.mutate(request);
    await Promise.allSettled(live.map(async (nodeId) => clearances.set(nodeId, await askOne(nodeId))));
    this.#expectMajority(request.partition, clearances.size);
    return clearances;
  }

  #expectMajority(partition: string, replicas: number): void {
    const needed = majorityOf(this.#options.placement.replicaSet(partition));
    if (replicas < needed)
      throw new MendlogError('UNAVAILABLE', `${needed} replicas must agree to the trim, and ${replicas} did`);
  }

  #leads(partition: string): boolean {
    const { peers, placement } = this.#options;
    return peers.fitness.coordinatorAmong(placement.oldReplicas(partition)) === peers.self;
  }

  #warn(fields: Record<string, string>): (thrown: unknown) => undefined {
    return (thrown) =>
      void this.#options.log.warn('retention could not trim', {
        ...fields,
        error: toMendlogError(thrown).message,
      });
  }
}

function lowestOf(clearances: readonly Clearance[]): number {
  return Math.min(...clearances.map(({ to }) => to));
}
