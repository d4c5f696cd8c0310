// Fuzzes the parser of pipes, and the matcher with what it accepts.
import { MendlogError } from '@mendlog/core';
import { ALL_TIME, planOnCoordinator, splitPipeline } from '@mendlog/query';
import { MATCHERS } from '@mendlog/test-support/matchers';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { runnerOf } from './run-plan.ts';

const PIPES = [
  'filter a:5xx OR NOT ip:10.0.0.0/8 ip:[::1 TO 1::ff]',
  'filter ip:ipv6_range("::ffff:1.2.3.4/100", 2001:db8:0:0:0:0:0::) OR _time:>1.5h offset 1d',
  'math round(-a / (2e3 + "b"), 0.1) default 1KiB as a, min(a, 5m) ^ 2',
  'stats by (_time:1m, a:10) rate() if (a:*) r, quantile(0.5, a) a',
  'uniq by (a, b) with hits limit 3',
  'top 2 by (a)',
  'sort by (a desc) offset 1 limit 5',
  'rename a as b, labels.* *, app c',
  'delete a, b*',
  'fields a, b, _*',
  'extract if (a) "<a>=<plain:b> " from c keep_original_fields',
  String.raw`extract_regexp "(?P<a>\w*?)[=(]{0,2}(?<b>.|$)" from c skip_empty_results`,
  'unpack_json from b fields (a, c*) result_prefix "x"',
  'unpack_logfmt if (c:*) c',
  'stream_context before 1 after 2',
];
const EVENTS = [
  { a: 502, b: '{"a":[1],"c":{"":"\\n"},"d', c: 'é=1 a="x', ip: '::1', labels: { app: 1 } },
  'a=1e308 ip=10.0.0.1',
  '',
];
const inserted = fc.constantFrom('', '', ...'()"\'`\\/|*:,.<>-[]{}? 019aé😀\0', '9'.repeat(400), ' as ');
const queries = fc
  .tuple(
    fc.array(fc.constantFrom(...PIPES), { minLength: 1, maxLength: 3 }),
    fc.array(fc.tuple(fc.noBias(fc.nat()), fc.nat(3), inserted), { maxLength: 3 }),
  )
  .map(([pipes, edits]) =>
    edits.reduce(
      (text, [at, removed, added]) =>
        Array.from(text)
          .toSpliced(at % text.length, removed, added)
          .join(''),
      `* | ${pipes.join(' | ')}`,
    ),
  );

test.for(MATCHERS)(
  'pipes: a damaged query runs, or is refused as a bad request ($kind)',
  async ({ matcher }) => {
    const numRuns = 2000;
    let accepted = 0;
    const property = fc.property(queries, (query) => {
      try {
        matcher.compilePlan(planOnCoordinator(query, { nowMs: 1_800_000_000_000, window: ALL_TIME }));
        runnerOf(matcher)(query, EVENTS);
        accepted++;
      } catch (thrown) {
        if (!(thrown instanceof MendlogError) || thrown.code !== 'BAD_REQUEST') throw thrown;
        return Number(thrown.details.position ?? 1) <= query.length + 1;
      }
      return splitPipeline(query).join('|') === query;
    });
    await fc.assert(property, { numRuns });
    expect(accepted).toBeGreaterThan(numRuns / 5);
  },
);
