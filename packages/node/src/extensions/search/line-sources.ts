/** Tells apart the sources that write to one partition, such as hosts, for the lines around a match. */

import { packItems } from '@mendlog/core';
import { type CompiledPlan, type Hit, planQuery, type QueryRow, quotedName } from '@mendlog/query';
import type { NeighbourRequest } from './coordination/neighbours.ts';
import type { QueryScope } from './query-scope.ts';

/** The fields in which loggers and collectors name a host, a container or a file. */
const USUAL_FIELDS = [
  'host',
  'hostname',
  '_HOSTNAME',
  'fromhost',
  'host.name',
  '_SYSTEMD_UNIT',
  'pod',
  'container',
  'container_name',
  'kubernetes.pod_name',
  'k8s.pod.name',
  'log.file.name',
  'log.file.path',
];

export class LineSources {
  readonly warnings = new Set<string>();
  readonly #scope: QueryScope;
  readonly #by: readonly string[];
  readonly #plan: CompiledPlan;

  constructor(scope: QueryScope, by: readonly string[] = []) {
    this.#scope = scope;
    this.#by = by;
    const fields = (by.length > 0 ? by : USUAL_FIELDS).map(quotedName);
    this.#plan = scope.matcher.compilePlan(planQuery(`* | fields ${fields.join()}`));
  }

  /**
   * Returns a filter that keeps the lines from the same source as the match, or undefined if `stream_context` has no
   * `by` fields.
   */
  selectorFor({ partition, frame }: Hit): NeighbourRequest['select'] {
    if (this.#by.length === 0) return undefined;
    const own = JSON.stringify(this.#sourcesOf(partition, [frame])[0]);
    if (own === '{}')
      this.warnings.add(
        `a match has no field ${this.#by.join(' or ')}, so the lines around it may be of any source`,
      );
    return async (frames) => {
      await this.#scope.pace();
      const sources = this.#sourcesOf(partition, frames);
      return frames.filter((_, i) => JSON.stringify(sources[i]) === own);
    };
  }

  /** Warns if `stream_context` has no `by` fields and the lines around one match come from several sources. */
  check(partition: string, lines: readonly Pick<Hit, 'frame'>[]): void {
    if (this.#by.length > 0 || this.warnings.size > 0) return;
    const [seen, frames] = [new Map<string, string>(), lines.map(({ frame }) => frame)];
    for (const [name, value] of this.#sourcesOf(partition, frames).flatMap(Object.entries)) {
      if ((seen.get(name) ?? `${value}`) !== `${value}` && this.warnings.size === 0)
        this.warnings.add(
          `the lines around a match differ in ${name}; for those of one source, write | stream_context before 2 after 2 by (${quotedName(name)})`,
        );
      seen.set(name, `${value}`);
    }
  }

  #sourcesOf(partition: string, frames: readonly Uint8Array[]): QueryRow[] {
    return this.#plan.rows(packItems(partition, frames), this.#scope.readingOf(partition)).rows;
  }
}
