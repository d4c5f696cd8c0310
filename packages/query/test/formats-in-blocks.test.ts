// The fields that are detected in each log format are the same in rows and in column blocks, and block summaries
// never exclude a match.
import { readFileSync } from 'node:fs';
import { candidatesFor, packItems } from '@mendlog/core';
import { ALL_TIME, planQuery, timeZoneNamed } from '@mendlog/query';
import { ALL_FORMATS, TRACES, WRITTEN_MS } from '@mendlog/test-support/log-formats';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { columnsOf, onColumns, onRows, searchesOf } from './column-search.ts';
import { runnerOf } from './run-plan.ts';

const GUIDE = readFileSync(new URL('../../../docs/incident.md', import.meta.url), 'utf8');
const SAMPLES = [...ALL_FORMATS, ...TRACES];
const LINES = SAMPLES.map(({ line }) => line);
const REQUESTS = '* | stats by (_time:1s, _level, status, method) count(), sum(duration_ms)';

const framesOf = (lines: string[]) =>
  packItems(
    'p',
    lines.map((line, n) =>
      frameOf(line, { timeMs: WRITTEN_MS, version: { counter: n + 1, origin: '0123456789abc' } }),
    ),
  );

describe.for(MATCHERS)('formats in blocks ($kind)', ({ matcher }) => {
  const run = runnerOf(matcher);

  function compare(query: string, lines: string[]) {
    const [frames, goal] = [framesOf(lines), { kind: 'aggregate', window: ALL_TIME } as const];
    const search = () => searchesOf(matcher, { partition: 'p', query, goal, detection: { name: 'p' } })(goal);
    const result = onColumns(search(), columnsOf(matcher, frames));
    expect(result.answer, query).toEqual(onRows(search(), frames));
    return result;
  }

  function expectFound(filter: string, line: string) {
    const query = `${filter} | stats count() n`;
    expect(compare(query, [line, JSON.stringify(line)]).answer, `${filter} in ${line}`).toMatchObject({
      rows: [{ n: 2 }],
    });
    const { tokens } = matcher.summarize(framesOf([line]), { wantsColumns: true });
    const required = matcher.compilePlan(planQuery(query)).on('p', timeZoneNamed()).requiredTokens();
    expect(candidatesFor(required, [line], (token, left) => (tokens.includes(token) ? left : []))).toEqual([
      line,
    ]);
  }

  test("the words around rsyslog's escapes are found, and so is the text as it is written", async () => {
    const separator = fc.constantFrom(
      ...'#012 #011 #015#012 #012#011 #000 #033[0m#012'.split(' '),
      ' #012',
      ' #012 ',
      ' #033[1;31m',
    );
    const part = fc.tuple(fc.constantFrom('KeyError', 'failed', 'order', 'échec'), separator);
    const holder = fc.constantFrom<(text: string) => string>(
      (text) => `<11>1 2026-12-28T14:01:02Z web1 shop - - - ${text}`,
      (text) => `Dec 28 14:01:02 web1 shop[7]: ${text}`,
      (text) => JSON.stringify({ host: 'web1', message: text }),
      (text) => text,
    );
    await fc.assert(
      fc.property(fc.array(part, { minLength: 1, maxLength: 4 }), holder, (parts, hold) => {
        const text = `${parts.flat().join('')}last`;
        const words = [...parts.map(([word]) => word), 'last'];
        for (const filter of [...words.flatMap((word) => [word, `_message:${word}`]), `"${text}"`])
          expectFound(filter, hold(text));
      }),
    );
  });

  test.for(['"ann"', "'ann'", '""', 'f(ann)', '[ann]', 'ann'])(
    'a line that ends in %s is ended by #012',
    (end) => {
      for (const next of ['KeyError: 1', '#012During it', '  at pay', '\u00e9chec']) {
        const text = `failed for ${end}#012${next}`;
        const { rows } = run('* | fields _message', [`<11>1 2026-12-28T14:01:02Z web1 shop - - - ${text}`]);
        expect(rows).toEqual([{ _message: text.replaceAll('#012', '\n') }]);
      }
    },
  );

  test.for([
    ['attributes', 'resource'],
    ['metadata', 'labels'],
  ] as const)(
    'fields, delete and rename take the names in %s and %s with or without that prefix',
    ([first, second]) => {
      const own = { k8s_pod: 'p', k8s_node: 'n', user: { id: 7, name: 'ann' } };
      const envelope = {
        time: '2026-12-28T14:01:02Z',
        [first === 'attributes' ? 'body' : 'message']: 'paid',
      };
      const wrapped = JSON.stringify({
        ...envelope,
        [first]: own,
        [second]: { k8s_pod: 'other', zone: 'z' },
      });
      const plain = JSON.stringify({ ...own, zone: 'z' });
      const names = ['user', 'user*', 'user.*', 'user.id', 'k8s_*', 'k8s_pod', 'zone', 'absent*'];
      const counts =
        'stats by (k8s_pod, k8s_node, user.id, user.name, zone, x, x.id, xpod, xid, xr.id) count()';
      for (const name of names) {
        const kept = `* | fields ${name}`;
        expect(run(kept, [wrapped]).rows, kept).toEqual(run(kept, [plain]).rows);
        const to = name.endsWith('*') ? 'x*' : 'x';
        for (const pipe of [`fields ${name}`, `delete ${name}`, `rename ${name} as ${to}`]) {
          const query = `* | ${pipe} | delete ${second}.k8s_pod | ${counts}`;
          expect(compare(query, [wrapped]).answer, query).toMatchObject({ rows: run(query, [plain]).rows });
        }
      }
    },
  );

  test.for(['', '2026-12-28T14:01:02Z stderr F ', '<11>1 2026-12-28T14:01:02Z web1 shop - - - '])(
    'the words of a quoted value are found in a JSON line behind %j',
    (prefix) => {
      const line = prefix + JSON.stringify({ log: String.raw`level=error stack="nil map\ngoroutine 7"` });
      for (const filter of ['goroutine', String.raw`/\bgoroutine/`]) expectFound(filter, line);
    },
  );

  test.for(SAMPLES)('$name is found by its fields', ({ line, time, level, fields }) => {
    const terms = Object.entries({ ...fields, ...(level && { _level: level }) }).map(
      ([name, value]) => `${name}:* ${name}:=${JSON.stringify(value)}`,
    );
    expectFound(`_time:"${time.slice(0, -1)}" ${terms.join(' ')}`, line);
  });

  test('the incident guide finds the failed request of every request log', () => {
    const failed = ALL_FORMATS.filter(({ fields }) => Number(fields.status) >= 500);
    expect(failed.map(({ name }) => name)).toContain('pino-http');
    const [when = '', where = ''] = Array.from(
      GUIDE.matchAll(/mendlog query '\*' '(.+?)'/g),
      ([, query]) => query,
    );
    for (const { name, line, fields } of failed) {
      expect(compare(when, [line]).answer, name).toMatchObject({ rows: [{ 'count(*)': 1 }] });
      if (fields.path)
        expect(compare(where, [line]).answer, name).toMatchObject({ rows: [{ example: fields.path }] });
    }
  });

  test('inferred fields, and those that they come from, are read from columns', () => {
    const lines = ALL_FORMATS.filter(({ name }) => ['pino-http', 'gin', 'aws-alb'].includes(name)).map(
      ({ line }) => line,
    );
    expect(compare(`${REQUESTS}, count(req.url)`, lines).rebuilt).toBe(0);
  });

  test('lines that are cut and spliced at random give one row each, and the same answers', async () => {
    const line = fc.constantFrom(...LINES);
    const spliced = fc
      .tuple(
        line,
        fc.option(line, { freq: 2 }),
        fc.nat(),
        fc.nat(9),
        fc.constantFrom('', ...' "\\[]{},:-0\né'),
      )
      .map(
        ([head, tail, at, cut, glue]) =>
          head.slice(0, at % head.length) + glue + (tail ?? head).slice((at % head.length) + cut),
      );
    await fc.assert(
      fc.property(fc.array(spliced, { minLength: 100, maxLength: 100 }), (lines) => {
        expect(run('*', lines, { batch: 100 }).rows).toHaveLength(lines.length);
        for (const query of [
          REQUESTS,
          'status:>=500 | stats by (path) count()',
          'cart | stats by (_message) count()',
        ])
          compare(query, lines);
      }),
      { seed: 1, numRuns: 40, endOnFailure: true },
    );
  });
});
