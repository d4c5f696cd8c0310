/** Defines `mendlog query` and `mendlog alert`. */

import { Option } from 'commander';
import type { MendlogCommand } from './mendlog-command.ts';
import { clusterAction, clusterCommand, readLevel } from './shared-flags.ts';
import { durationMs, integerFrom, pastTimeMs } from './value-parsers.ts';

export function addQueryCommand(program: MendlogCommand): void {
  const lines = (flags: string, where: string) =>
    new Option(flags, `also print this many lines ${where} each match`)
      .argParser(integerFrom(0, 2 ** 32 - 1))
      .conflicts('follow');

  clusterCommand(program, 'query')
    .argument('<partitions>', "comma-separated names or prefixes, such as 'api*'")
    .option(
      '--from-time <time>',
      'start time: a timestamp (2026-11-24T12:00:00Z) or an age (15m)',
      pastTimeMs,
    )
    .option('--to-time <time>', 'end time: a timestamp or an age', pastTimeMs)
    .optionExcluding(
      ['toTime'],
      '-f, --follow',
      'print the latest matches, oldest first, then new ones until Ctrl-C',
    )
    .addOption(readLevel())
    .description('filter and aggregate logs of any common format')
    .argument(
      '[query]',
      'a filter, and pipes such as stats, top, uniq, patterns, sort, limit, fields, extract and math',
      '*',
    )
    .option('--limit <n>', 'maximum number of rows (with -f: of earlier ones)', integerFrom(0, 2 ** 32 - 1))
    .addOption(lines('-A, --after-context <n>', 'after'))
    .addOption(lines('-B, --before-context <n>', 'before'))
    .addOption(lines('-C, --context <n>', 'before and after'))
    .option(
      '--time-zone <zone>',
      'zone of time buckets and of dates in the query, such as Europe/Berlin (default: UTC)',
    )
    .optionExcluding(['json', 'raw'], '--csv', 'print CSV with a header')
    .optionExcluding(['json'], '--raw', 'print only the original lines')
    .addOption(
      new Option(
        '--format <format>',
        'print the stored records as scan does, or only their bytes; takes no pipes',
      )
        .choices(['records', 'bytes'])
        .conflicts(['csv', 'raw', 'afterContext', 'beforeContext', 'context']),
    )
    .examples(
      "mendlog query 'log*' '_level:>=error' --from-time 1h",
      "mendlog query logs 'status:>=500 | top 10 by (path)'",
      "mendlog query logs '* | stats by (_time:5m) count() as n, quantile(0.99, responseTime) as p99'",
      "mendlog query '*' '_level:>=warn | patterns'",
    )
    .action(clusterAction(async () => (await import('../search/query.ts')).runQuery));
}

export function addAlertCommand(program: MendlogCommand): void {
  const duration = (flags: string, description: string) =>
    new Option(flags, description).argParser(durationMs);

  clusterCommand(program, 'alert')
    .description('post to a webhook when too many or too few records match, and when that ends')
    .argument('<partitions>', "comma-separated names or prefixes, such as 'api*'")
    .argument('<query>', "a filter, such as '_level:>=error'")
    .addOption(duration('--over <duration>', 'count the matches of this last period').default(300_000, '5m'))
    .option(
      '--above <n>',
      'fire at more matches than this (default: 0, unless --below is given)',
      integerFrom(0, Number.MAX_SAFE_INTEGER),
    )
    .option('--below <n>', 'fire at fewer matches than this', integerFrom(1, Number.MAX_SAFE_INTEGER))
    .addOption(duration('--for <duration>', 'fire only when that has lasted this long'))
    .option('--no-late', 'do not report matches that arrive with a time outside the period')
    .option('--state <dir>', 'where to remember what was checked and posted (default: in ~/.local/state)')
    .option('--webhook <url>', 'where to post, such as a Slack incoming webhook')
    .optionExcluding(['webhook'], '--webhook-file <file>', 'read that URL from a file')
    .addOption(
      duration('--every <duration>', 'time between checks (default: a fifth of --over, at most 30s)'),
    )
    .addOption(duration('--timeout <duration>', 'how long to wait for the cluster').default(30_000, '30s'))
    .option('--console-url <url>', "the console's address in links (default: the cluster's)")
    .option('--once', 'check once and exit; the webhook is then optional')
    .addOption(readLevel())
    .examples("mendlog alert logs '_level:>=error' --over 5m --above 10 --once")
    .action(clusterAction(async () => (await import('../alert/alert.ts')).runAlert));
}
