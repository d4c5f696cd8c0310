/** Defines the commands that write and read records: append, put, delete, get, keys, read, scan, tail and head. */

import { LIMITS } from '@mendlog/core';
import { Option } from 'commander';
import { VALUE_FORMATS } from '../records/value-format.ts';
import type { MendlogCommand } from './mendlog-command.ts';
import {
  clusterAction,
  clusterCommand,
  exec,
  field,
  multiline,
  outputFormat,
  partitionCommand,
  readLevel,
  writeLevel,
} from './shared-flags.ts';
import { integerFrom, pastTimeMs, tailStart } from './value-parsers.ts';

const CONDITION_NOTE = '(serial partitions only; exits with 5 if false)';

export function addWriteCommands(program: MendlogCommand): void {
  partitionCommand(program, 'append')
    .argument('[value...]', 'one value per record (default: read stdin)')
    .description(
      'append the given values, or one record per line of stdin (UTF-8, UTF-16 with a BOM, or gzip)',
    )
    .addOption(formatOption())
    .option(
      '--keep-going',
      'store invalid lines as text or bytes, and skip overlong ones, instead of stopping',
    )
    .addOption(multiline())
    .addOption(field())
    .option(
      '--if-head <counter>',
      `store the values, all or none, only if this is the highest counter ${CONDITION_NOTE}`,
      integerFrom(0, Number.MAX_SAFE_INTEGER),
    )
    .addOption(writeLevel())
    .examples(
      'mendlog append logs "hello"',
      'cat app.log | mendlog append logs',
      'gzip <app.log | mendlog append logs --keep-going --multiline auto',
    )
    .action(clusterAction(async () => (await import('../records/append.ts')).runAppend));

  partitionCommand(program, 'put')
    .argument('<key>', 'key of the record')
    .argument('[value]', 'value to store (default: read stdin)')
    .description('set a key to the given value, or to the contents of stdin')
    .addOption(ifAbsentOption())
    .addOption(ifVersionOption())
    .addOption(formatOption())
    .addOption(writeLevel())
    .examples('mendlog put settings colour green', `mendlog put settings size '{"width": 3}' --format json`)
    .action((name, key, value, options) =>
      exec(async (signal) =>
        (await import('../records/put-delete.ts')).runPut([name, key, value], options, signal),
      ),
    );

  partitionCommand(program, 'delete')
    .argument('<key>', 'key of the record')
    .description('delete a key')
    .addOption(ifAbsentOption())
    .addOption(ifVersionOption())
    .addOption(writeLevel())
    .examples('mendlog delete settings size')
    .action(clusterAction(async () => (await import('../records/put-delete.ts')).runDelete));
}

export function addReadCommands(program: MendlogCommand): void {
  partitionCommand(program, 'get')
    .argument('<key>', 'key of the record')
    .description('print the current record for a key')
    .option('--raw', 'print only the value, unquoted')
    .addOption(outputFormat())
    .addOption(readLevel())
    .examples('mendlog get settings colour --raw')
    .action(clusterAction(async () => (await import('../records/read-get.ts')).runGet));

  partitionCommand(program, 'keys')
    .description('print the live keys with their values, in key order')
    .option('--prefix <text>', 'only keys that begin with this text')
    .option('--after <key>', 'begin after this key')
    .option('--limit <n>', 'maximum number of keys', integerFrom(0, Number.MAX_SAFE_INTEGER))
    .option('--raw', 'print only the values, unquoted')
    .addOption(outputFormat())
    .addOption(readLevel())
    .examples('mendlog keys settings --prefix col')
    .action(clusterAction(async () => (await import('../records/keys.ts')).runKeys));

  partitionCommand(program, 'read')
    .argument('<id>', 'id or version of the record')
    .description('print one record, by its id or version')
    .option('--raw', 'print only the value, unquoted')
    .addOption(outputFormat())
    .addOption(readLevel())
    .examples('mendlog read logs 1')
    .action(clusterAction(async () => (await import('../records/read-get.ts')).runRead));

  partitionCommand(program, 'scan')
    .description('print a range of records in version order')
    .option('--from <id>', 'first record: id or version')
    .option('--to <id>', 'last record: id or version')
    .option(
      '--from-time <time>',
      'start time: a timestamp (2026-11-24T12:00:00Z) or an age (15m)',
      pastTimeMs,
    )
    .option('--to-time <time>', 'end time: a timestamp or an age', pastTimeMs)
    .option('--limit <n>', 'maximum number of records', integerFrom(0, Number.MAX_SAFE_INTEGER))
    .option('--reverse', 'print the newest record first')
    .option('--raw', 'print only the values, unquoted')
    .addOption(outputFormat())
    .addOption(readLevel())
    .examples('mendlog scan logs --from-time 15m', 'mendlog scan logs --json --limit 100 | head -n 1')
    .action(clusterAction(async () => (await import('../records/scan.ts')).runScan));

  clusterCommand(program, 'tail')
    .argument('<partitions>', "comma-separated names or prefixes, such as 'api*'")
    .description('print the last records')
    .option('-n, --lines <n>', 'number of records in all', integerFrom(0, 1_000_000), 10)
    .option('-f, --follow', 'keep printing new records until Ctrl-C')
    .addOption(
      new Option('--from <position>', 'follow from a cursor of --json, a version, a time, an age, or start')
        .argParser(tailStart)
        .conflicts('lines')
        .implies({ follow: true }),
    )
    .option('--raw', 'print only the values, unquoted')
    .addOption(outputFormat())
    .examples('mendlog tail logs -n 20', 'mendlog tail -f logs', "mendlog tail 'log*'")
    .action(clusterAction(async () => (await import('../records/tail.ts')).runTail));

  clusterCommand(program, 'head')
    .argument('<partition>', 'name of the partition, which ends in @serial')
    .description('print the highest counter of a serial partition, for append --if-head')
    .examples('mendlog head ledger@serial')
    .action(clusterAction(async () => (await import('../records/head.ts')).runHead));
}

function formatOption(): Option {
  const what = `value format: text, JSON or raw bytes (at most ${LIMITS.valueBytesMax} bytes)`;
  return new Option('--format <format>', what).choices(VALUE_FORMATS).default('text');
}

function ifAbsentOption(): Option {
  return new Option('--if-absent', `only if the key does not exist ${CONDITION_NOTE}`);
}

function ifVersionOption(): Option {
  return new Option('--if-version <version>', `only if the key has this version ${CONDITION_NOTE}`);
}
