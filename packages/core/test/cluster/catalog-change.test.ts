// Catalog changes when some nodes do not respond, or stop partway.
import { describe, expect, test } from 'vitest';
import {
  CatalogChange,
  type ChangeOutcome,
  type ChangeStep,
} from '../../src/cluster/catalog/catalog-change.ts';
import {
  type CatalogAcceptance,
  type CatalogPromise,
  CatalogState,
} from '../../src/cluster/catalog/catalog-state.ts';
import type { CatalogEntry, PartitionOptions } from '../../src/ports/stored/catalog.ts';
import { version } from '../support/bytes.ts';
import { oracleKernel } from '../support/oracle-kernel.ts';

const P = 'orders';
const NODES = ['a', 'b', 'c'];

interface Reached {
  /** The nodes that are reachable at each step. */
  readonly reach?: (need: string) => readonly string[];
  /** The change stops before this step. */
  readonly until?: ChangeStep['need'];
  /** This node's store is replaced while its acceptance is in flight. */
  readonly replaced?: string;
}

/** By default, the first three nodes are replicas of every partition. */
class Nodes {
  readonly ids: readonly string[];
  readonly states = new Map<string, CatalogState>();
  /** The head of the partition by node; it has records up to there. */
  readonly heads = new Map<string, number>();

  constructor(ids: readonly string[] = NODES) {
    this.ids = ids;
    const key = oracleKernel.deriveKey('catalog test', new Uint8Array(32));
    for (const node of ids) {
      const ports = {
        kernel: oracleKernel,
        key,
        replicas: ({ replicationFactor = 3 }: PartitionOptions) => replicationFactor,
        isReplica: (_: string, replicas: number) => ids.slice(0, replicas).includes(node),
        holdsAbove: (_: string, counter: number) => (this.heads.get(node) ?? 0) > counter,
      };
      this.states.set(node, new CatalogState(ports, []));
    }
  }

  at(node: string): CatalogState {
    const state = this.states.get(node);
    if (state === undefined) throw new Error(`there is no node ${node}`);
    return state;
  }

  /** A change from one node. */
  change(
    self: string,
    options: PartitionOptions,
    { reach = () => this.ids, until, replaced }: Reached = {},
  ): ChangeOutcome | undefined {
    const state = this.at(self);
    const change = new CatalogChange({
      self,
      partition: P,
      nodes: this.ids,
      nextVersion: () => state.nextVersion(version(1, this.ids.indexOf(self) + 1).origin),
      raise: (counter) => state.raise(counter),
      listsFor: (entry) =>
        entry.options.replicationFactor === state.optionsOf(P).replicationFactor
          ? []
          : [this.primariesAt(self)],
    });
    let step = change.start();
    while (step.need !== 'nothing') {
      if (step.need === until) return undefined;
      const reached = reach(step.need);
      if (step.need === 'acceptances' && replaced !== undefined) change.storeReplaced(replaced);
      step = this.#perform(change, step, { options, reached, state });
    }
    return step.outcome;
  }

  primariesAt(node: string): readonly string[] {
    return this.ids.slice(0, this.at(node).optionsOf(P).replicationFactor ?? 3);
  }

  #perform(
    change: CatalogChange,
    step: Exclude<ChangeStep, { need: 'nothing' }>,
    {
      options,
      reached,
      state,
    }: { options: PartitionOptions; reached: readonly string[]; state: CatalogState },
  ): ChangeStep {
    switch (step.need) {
      case 'promises': {
        const promises = new Map<string, CatalogPromise>();
        for (const node of reached) {
          const { answer, slots } = this.at(node).promise(P, step.version);
          this.at(node).keep(slots);
          promises.set(node, answer);
        }
        return change.promised(promises);
      }
      case 'learning':
        state.keep(state.learn(step.entries).slots);
        return change.learned();
      case 'content':
        return change.content({ exists: true, options, floor: 0 });
      case 'acceptances': {
        const answers = new Map<string, CatalogAcceptance>();
        const committed = state.entry(P);
        for (const node of step.nodes.filter((one) => reached.includes(one))) {
          if (committed !== undefined) this.at(node).keep(this.at(node).learn([committed]).slots);
          this.at(node).close(step.entry);
          const { answer, slots } = this.at(node).accept(step.entry);
          this.at(node).keep(slots);
          this.at(node).reopen(P);
          answers.set(node, answer);
        }
        return change.accepted(answers);
      }
      case 'announce':
        for (const node of reached) this.at(node).keep(this.at(node).learn([step.entry]).slots);
        return change.announced(new Set(reached));
    }
  }

  get entries(): (CatalogEntry | undefined)[] {
    return this.ids.map((node) => this.at(node).entry(P));
  }
}

describe('catalog change', () => {
  test('catalog change: a change is committed on all notified nodes, and the next one gets a higher version', () => {
    const nodes = new Nodes();
    expect(nodes.change('a', { consistency: 'ONE' })).toBe('changed');
    const [first] = nodes.entries;
    expect(nodes.entries).toEqual([first, first, first]);
    expect(nodes.change('c', { consistency: 'TWO' }, { reach: () => ['b', 'c'] })).toBe('changed');
    expect(nodes.entries.map((entry) => entry?.options.consistency)).toEqual(['ONE', 'TWO', 'TWO']);
    expect(nodes.change('a', {}, { reach: () => ['a'] })).toBe('unreached');
  });

  test('catalog change: an acceptance from a replaced store does not count toward a majority', () => {
    const nodes = new Nodes();
    expect(nodes.change('a', { consistency: 'ONE' }, { reach: () => ['a', 'b'], replaced: 'b' })).toBe(
      'unknown',
    );
    expect(nodes.entries).toEqual([undefined, undefined, undefined]);
  });

  test.each([0, 1])(
    'catalog change: a new store inherits an accepted move, unless it holds records (records=%d)',
    (records) => {
      const nodes = new Nodes();
      nodes.change('a', { replicationFactor: 1 }, { reach: () => ['a', 'b'], until: 'announce' });
      nodes.heads.set('c', records);
      nodes.at('c').keep(nodes.at('c').inherit(nodes.at('a').ballots('', 10)));
      expect(nodes.at('c').undecided).toEqual(records === 0 ? [P] : []);
    },
  );

  test('catalog change: a proposal that reaches no peer leaves no trace', () => {
    const nodes = new Nodes();
    const reach = (need: string) => (need === 'promises' ? NODES : ['a']);
    expect(nodes.change('a', { replicationFactor: 1 }, { reach })).toBe('unknown');
    expect(NODES.flatMap((node) => nodes.at(node).undecided)).toEqual([]);
  });

  test('catalog change: a proposal accepted by a minority is discarded, even if its acceptor is reachable again', () => {
    const nodes = new Nodes();
    const reach = (need: string) => (need === 'promises' ? NODES : ['b']);
    expect(nodes.change('a', { replicationFactor: 1 }, { reach, until: 'announce' })).toBe('unknown');
    expect(nodes.at('b').undecided).toEqual([P]);
    expect(nodes.at('b').isPlacedHere(P)).toBe(false);
    expect(nodes.change('c', { consistency: 'TWO' })).toBe('changed');
    for (const entry of nodes.entries) expect(entry?.options).toEqual({ consistency: 'TWO' });
    expect(nodes.at('b').isPlacedHere(P)).toBe(true);
  });

  test('catalog change: a proposal that a majority may have accepted is completed first', () => {
    const nodes = new Nodes();
    expect(nodes.change('a', { replicationFactor: 1 }, { until: 'announce' })).toBeUndefined();
    expect(nodes.entries).toEqual([undefined, undefined, undefined]);
    // Of the two that accepted it one is there; the third could be the other one.
    let before: CatalogEntry | undefined;
    const reach = (need: string) => {
      if (need === 'content') before = nodes.at('b').entry(P);
      return ['b', 'c'];
    };
    expect(nodes.change('b', { replicationFactor: 1, consistency: 'ONE' }, { reach })).toBe('changed');
    expect(before?.options).toEqual({ replicationFactor: 1 });
  });

  test('catalog change: a proposal accepted by a majority of nodes but too few replicas is discarded', () => {
    const nodes = new Nodes(['a', 'b', 'c', 'd', 'e']);
    const reach = (need: string) => (need === 'promises' ? nodes.ids : ['c', 'd', 'e']);
    expect(nodes.change('a', { replicationFactor: 1 }, { reach })).toBe('unknown');
    expect(nodes.ids.filter((node) => nodes.at(node).undecided.length > 0)).toEqual(['c', 'd', 'e']);
    for (const node of ['a', 'b']) nodes.heads.set(node, 1);
    expect(nodes.change('d', { consistency: 'ONE' })).toBe('changed');
    for (const entry of nodes.entries) expect(entry?.options).toEqual({ consistency: 'ONE' });
    expect(nodes.ids.flatMap((node) => nodes.at(node).undecided)).toEqual([]);
  });

  test('catalog change: a discarded proposal is not revived, whatever was accepted since', () => {
    const nodes = new Nodes();
    const reachOnly = (promising: readonly string[], accepting: string) => (need: string) =>
      need === 'promises' ? promising : [accepting];
    expect(nodes.change('c', { replicationFactor: 1 }, { reach: reachOnly(NODES, 'a') })).toBe('unknown');
    for (const node of ['b', 'c']) nodes.heads.set(node, 1);
    expect(nodes.change('c', { consistency: 'ONE' }, { reach: reachOnly(['b', 'c'], 'b') })).toBe('unknown');
    expect(nodes.change('c', { consistency: 'TWO' })).toBe('changed');
    expect(NODES.flatMap((node) => nodes.at(node).undecided)).toEqual([]);
  });

  test('catalog change: an acceptor learns which replica sets need majorities', () => {
    const nodes = new Nodes(['a', 'b', 'c', 'd', 'e']);
    expect(nodes.change('a', { replicationFactor: 5 })).toBe('changed');
    expect(nodes.change('b', { replicationFactor: 1 }, { until: 'announce' })).toBeUndefined();
    const accepted = nodes.at('c').promise(P, version(0)).answer.accepted;
    expect(accepted?.lists).toEqual([nodes.ids]);
  });

  test('catalog change: a node with records above the floor rejects a new replication factor', () => {
    const nodes = new Nodes();
    for (const node of NODES) nodes.heads.set(node, 1);
    expect(nodes.change('a', { replicationFactor: 1 })).toBe('in-use');
    expect(nodes.change('a', { consistency: 'ONE' })).toBe('changed');
    expect(NODES.map((node) => nodes.at(node).isPlacedHere(P))).toEqual([true, true, true]);
  });

  /** Two nodes promise a higher ballot before the accept request, so only the third accepts. */
  function besideAnother(
    nodes: Nodes,
    meanwhile: () => void = () => {},
  ): (need: string) => readonly string[] {
    const met = new Map<string, number>();
    return (need) => {
      const times = (met.get(need) ?? 0) + 1;
      met.set(need, times);
      const late = need === 'acceptances' ? ['b', 'a'][times - 1] : undefined;
      if (late !== undefined) nodes.at(late).keep(nodes.at(late).promise(P, version(50)).slots);
      if (need === 'promises' && times === 2) {
        expect(NODES.map((node) => nodes.at(node).undecided.length)).toEqual([0, 0, 1]);
        meanwhile();
      }
      return NODES;
    };
  }

  test('catalog change: a partly accepted proposal is retried when other nodes have promised a higher ballot', () => {
    const nodes = new Nodes();
    expect(nodes.change('a', { consistency: 'ONE' }, { reach: besideAnother(nodes) })).toBe('changed');
    for (const entry of nodes.entries) expect(entry?.options).toEqual({ consistency: 'ONE' });
    expect(NODES.flatMap((node) => nodes.at(node).undecided)).toEqual([]);
  });

  test('catalog change: a proposal is not retried if another change was committed in the meantime', () => {
    const nodes = new Nodes();
    const reach = besideAnother(nodes, () => {
      expect(nodes.change('c', { consistency: 'TWO' })).toBe('changed');
    });
    expect(nodes.change('a', { consistency: 'ONE' }, { reach })).toBe('unknown');
    for (const entry of nodes.entries) expect(entry?.options).toEqual({ consistency: 'TWO' });
  });

  test('catalog change: a former replica rejects writes to the partition', () => {
    const nodes = new Nodes();
    expect(nodes.change('c', { replicationFactor: 2 })).toBe('changed');
    expect(NODES.map((node) => nodes.at(node).isPlacedHere(P))).toEqual([true, true, false]);
    // It also rejects a coordinator that assumes a different replication factor.
    expect([0, 1, 2, 3].map((counted) => nodes.at('a').isPlacedHere(P, counted))).toEqual([
      true,
      false,
      true,
      false,
    ]);
  });
});
