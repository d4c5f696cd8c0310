/** Wraps the search functions of a compiled module, WASM or native, as a matcher. */
import { hash, randomInt } from 'node:crypto';
import type { PackedGroup } from '@mendlog/core';
import type * as glue from '../../wasm/search.js';
import { ALL_RECORDS } from '../filters/query.ts';
import type { CompiledFormat } from '../log-format/compile-format.ts';
import type { QueryRow } from '../pipes/pipe.ts';
import type { Plan } from '../pipes/plan.ts';
import type { Reading } from '../search/reading.ts';
import type { CompiledPlan, Matcher, MatchOptions } from './compiled-query.ts';
import {
  checked,
  parseLines,
  resultOf,
  unpack,
  unpackFrames,
  unpackRequired,
  unpackScan,
  unpackSummary,
} from './matcher-results.ts';
import { builtInFieldsOf, encodePlan } from './plan-program.ts';
import { encodeParts } from './query-program.ts';

export type Search = Omit<typeof glue, 'default' | 'initSync'>;

export function matcherOf(load: () => Search): Matcher {
  let loaded: Search | undefined;
  const module = (): Search => {
    if (loaded === undefined) {
      loaded = load();
      loaded.seedHashes(randomInt(2 ** 47));
    }
    return loaded;
  };
  return {
    compilePlan: (plan) => compiledPlan(module(), plan),
    summarize: ({ bytes, ends }, { wantsColumns = false } = {}) =>
      unpackSummary(checked(module().summarize(bytes, ends, wantsColumns))),
    decodeColumns: (block, start = 0, end = 2 ** 31) =>
      unpackFrames(module().decodeColumns(block, start, end)),
    forgetStreams: () => loaded?.forgetStreams(),
  };
}

function compiledQuery(module: Search, plain: Uint8Array, format?: CompiledFormat): CompiledPlan['on'] {
  const encoded =
    format && encodeParts([Number(format.reports === true), ...format.parts, format.textFields]);
  const program = encoded ? Buffer.concat([plain, encoded]) : plain;
  const identified = encoded && { formatId: hash('sha256', encoded, 'base64') };
  // This compiles the regular expressions, which may fail.
  const required = unpackRequired(checked(module.requiredTokens(program)));
  return (name, zone) => ({
    zone,
    ...identified,
    requiredTokens: () => required,
    match({ bytes, ends }: PackedGroup, { window, wantsSpan = false }: MatchOptions = {}) {
      const { fromMs = -Infinity, toMs = Infinity } = window ?? {};
      const times = new Float64Array([fromMs, toMs].concat(zone.changes));
      return unpack(checked(module.search(program, name, bytes, ends, times, wantsSpan)));
    },
    scan(blocks, goal) {
      const { fromMs, toMs } = goal.window;
      const limit = goal.kind === 'hits' ? goal.limit * (goal.isOldestFirst ? -1 : 1) : 0;
      const numbers = new Float64Array([fromMs, toMs, limit].concat(zone.changes));
      return unpackScan(module.scanColumns(program, name, blocks, numbers), goal);
    },
  });
}

/**
 * Returns a function that compiles the program with a partition's log format appended. The format is left out if it
 * only defines levels and the program does not use them.
 */
function withFormats(module: Search, program: Uint8Array, usesLevel: () => boolean): CompiledPlan['on'] {
  const plain = compiledQuery(module, program);
  const byFormat = new WeakMap<CompiledFormat, CompiledPlan['on']>();
  return (name: string, reading: Reading) => {
    const { format } = reading;
    if (
      format === undefined ||
      !(format.reads.pattern || format.reads.time || format.textFields > 0 || format.reports || usesLevel())
    )
      return plain(name, reading);
    const own = byFormat.getOrInsertComputed(format, () => compiledQuery(module, program, format));
    return own(name, reading);
  };
}

function compiledPlan(module: Search, plan: Plan): CompiledPlan {
  const program = encodePlan(plan, { wantsRows: false });
  const pipes = plan.paging?.pipes ?? [];
  let rendering: CompiledPlan['on'] | undefined;
  const compileRendering = () =>
    withFormats(module, encodePlan({ ...plan, filter: ALL_RECORDS, pipes }, { wantsRows: true }), () => true);
  // Replicas do not run the pipes after a limit. Compile those now, so that their errors are reported even if nothing
  // matches.
  if (pipes.some((pipe) => !plan.pipes.includes(pipe))) rendering = compileRendering();
  const merge = (partials: readonly Uint8Array[], finishes = false): Buffer =>
    checked(module.mergePartials(program, Buffer.concat(partials), finishes)).subarray(4);
  return {
    on: withFormats(module, program, () => builtInFieldsOf(plan, false).includes('_level')),
    merge,
    rows(frames, reading) {
      rendering ??= compileRendering();
      const { partial: lines = new Uint8Array() } = rendering(frames.partition, reading).match(frames);
      return { rows: parseLines<QueryRow>(lines), bytes: lines.length };
    },
    finish: (partials) => resultOf(parseLines(merge(partials, true))),
  };
}
