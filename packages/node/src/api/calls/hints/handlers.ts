/** Handlers for hint calls. Pending hints are listed in pages, one entry per record. */

import { formatVersion, MendlogError, type StoredHintBatch, unlessUnreachable } from '@mendlog/core';
import { hintedVersions } from '@mendlog/core/repair';
import type { Peers } from '../../../peers/peer-heartbeats.ts';
import type { Handlers, LocalHandlers } from '../../../protocol/handler-types.ts';
import type { Replica } from '../../../replica/replica-lifecycle.ts';
import type { Nodes } from '../cluster-nodes.ts';
import type { ReplicaCalls } from '../replica-calls.ts';
import type { hints as declared, HintStats, HintsPage } from './procedures.ts';

type HintEntry = HintsPage['hints'][number];

export function hintsOnNode({ peers, hints }: Replica): Handlers<typeof declared> {
  return {
    stats: () => hints.stats(),

    /** Lists a page of this node's pending hints. The cursor identifies the last entry of the previous page. */
    pending({ limit, cursor }) {
      const last = parseCursor(cursor);
      const page: HintEntry[] = [];
      for (const hint of hints.pending(last)) {
        const isResumed = hint.target === last?.target && hint.sequence === last.sequence;
        const behind = isResumed ? last.record + 1 : 0;
        for (const [i, item] of entriesOf(hint, { node: peers.self, expiryMs: hints.expiryMs }).entries()) {
          if (i < behind) continue;
          page.push(item);
          if (page.length === limit) return { hints: page, next: `${hint.target}:${hint.sequence}:${i}` };
        }
      }
      return { hints: page };
    },

    async drop({ target, fraction }) {
      // Hints may remain for a node that has left the cluster.
      const targets = [...peers.nodeIds, ...Object.keys(hints.stats().byTarget)];
      if (target !== undefined && !targets.includes(target))
        throw new MendlogError(
          'NOT_FOUND',
          `unknown node ${target}; the nodes are ${peers.nodeIds.join(', ')}`,
        );
      return { dropped: await hints.drop(target, fraction) };
    },
  };
}

function entriesOf(
  hint: StoredHintBatch,
  { node, expiryMs }: { readonly node: string; readonly expiryMs: number },
): HintEntry[] {
  const { target, createdAtMs, attempts, nextAttemptAtMs } = hint;
  const times = {
    createdAt: new Date(createdAtMs).toISOString(),
    expiresAt: new Date(createdAtMs + expiryMs).toISOString(),
    attempts,
    nextAttemptAt: nextAttemptAtMs === 0 ? null : new Date(nextAttemptAtMs).toISOString(),
  };
  return hint.groups.flatMap(({ partition, versions }) =>
    hintedVersions(versions).map((version) => ({
      ...{ node, target, partitionId: partition, version: formatVersion(version) },
      ...times,
    })),
  );
}

interface HintCursor {
  readonly target: string;
  readonly sequence: number;
  /** The index of the record within the hint. */
  readonly record: number;
}

/** Parses a node's hint cursor, `target:sequence:record`. The node ID may contain colons. Throws BAD_REQUEST. */
function parseCursor(cursor: string | undefined): HintCursor | undefined {
  if (cursor === undefined) return undefined;
  const match = /^(.+):([0-9]{1,15}):([0-9]{1,9})$/.exec(cursor);
  if (match === null) throw invalidCursor();
  return { target: match[1] ?? '', sequence: Number(match[2]), record: Number(match[3]) };
}

function invalidCursor(): MendlogError {
  return new MendlogError('BAD_REQUEST', 'invalid cursor: pass the next field of the previous page of hints');
}

export function hintsOnGateway(nodes: Nodes): LocalHandlers<typeof declared> {
  const { peers } = nodes;
  return {
    async stats() {
      const { responses, ...rest } = await nodes.callAll((call) => call.hints.stats.query());
      return { ...responses.reduce(sumOf), ...rest };
    },

    /** Pages through one node after another. The cursor names the node to continue with. */
    async pending({ limit, cursor }) {
      const [from, inner] = nodeAndCursor(peers, cursor);
      const hints: HintEntry[] = [];
      const unreachable: string[] = [];
      const pageWith = (next?: string): HintsPage => ({
        hints,
        ...(next === undefined ? {} : { next }),
        ...(unreachable.length > 0 ? { unreachable } : {}),
      });
      for (const nodeId of [...peers.nodeIds].sort()) {
        if (nodeId < from) continue;
        const resumes = nodeId === from && inner !== '';
        const input = { limit: limit - hints.length, ...(resumes ? { cursor: inner } : {}) };
        const page = peers.isAlive(nodeId)
          ? await nodes.callTo(nodeId).hints.pending.query(input).catch(unlessUnreachable)
          : undefined;
        if (page === undefined) {
          unreachable.push(nodeId);
          continue;
        }
        hints.push(...page.hints);
        if (page.next !== undefined) return pageWith(`${nodeId}/${page.next}`);
      }
      return pageWith();
    },

    async drop(input) {
      // A target that has left the cluster is known only to nodes that still have hints for it.
      const { responses } = await nodes.callAll((call) => call.hints.drop.mutate(input).catch(notFound));
      const known = responses.filter((response) => 'dropped' in response);
      const [unknown] = responses.filter((response) => response instanceof MendlogError);
      if (known.length === 0 && unknown !== undefined) throw unknown;
      return { dropped: known.reduce((sum, { dropped }) => sum + dropped, 0) };
    },
  };
}

/** Returns NOT_FOUND as a value, because another node may know the target. */
function notFound(thrown: unknown): MendlogError {
  if (thrown instanceof MendlogError && thrown.code === 'NOT_FOUND') return thrown;
  throw thrown;
}

/**
 * Parses a gateway's hint cursor: a node ID, a slash and that node's own cursor. The node ID may contain slashes.
 * Throws BAD_REQUEST.
 */
function nodeAndCursor(
  peers: Peers<ReplicaCalls>,
  cursor: string | undefined,
): [from: string, inner: string] {
  if (cursor === undefined) return ['', ''];
  const from = peers.nodeIds.find((nodeId) => cursor.startsWith(`${nodeId}/`));
  if (from !== undefined) return [from, cursor.slice(from.length + 1)];
  throw invalidCursor();
}

function sumOf(a: HintStats, b: HintStats): HintStats {
  const byTarget = { ...a.byTarget };
  for (const [target, count] of Object.entries(b.byTarget))
    byTarget[target] = (byTarget[target] ?? 0) + count;
  return {
    pending: a.pending + b.pending,
    byTarget,
    stored: a.stored + b.stored,
    replayed: a.replayed + b.replayed,
    expired: a.expired + b.expired,
    dropped: a.dropped + b.dropped,
    failed: a.failed + b.failed,
    oldestAgeMs:
      a.oldestAgeMs === null || b.oldestAgeMs === null
        ? (a.oldestAgeMs ?? b.oldestAgeMs)
        : Math.max(a.oldestAgeMs, b.oldestAgeMs),
  };
}
