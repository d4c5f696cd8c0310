/** The commands that ask a running cluster: this file reads their arguments, as main.ts does for the others. */
import { CONSISTENCY_LEVELS, JOB_STATUSES, LIMITS, WRITE_LEVELS } from '@mendlog/core';
import { type Command, Option } from 'commander';
import { byteCount, durationMs, integerFrom, listed, pastTimeMs } from './arguments.js';
import { exitStatusOf } from './exit-status.js';
import { VALUE_FORMATS } from './records/value-format.js';
import { type CommandRun, run } from './run.js';

export function addClusterCommands(program: Command): void {
  program.commandsGroup('Read and write a running cluster:');
  addWrites(program);
  addReads(program);
  program.commandsGroup('Operate a running cluster:');
  addPartitions(program);
  addTokens(program);
  addOperations(program);
  program.commandsGroup('Other commands:');
}

function addWrites(program: Command): void {
  ofCluster(program, 'append <partition> [value...]')
    .description('append records: the values, or each line of standard input')
    .addOption(formatOption())
    .addOption(writeLevel())
    .addHelpText('after', examples('mendlog append logs "hello"', 'cat app.log | mendlog append logs'))
    .action((name, values, options) =>
      ask(async (signal) => (await import('./records/append.js')).runAppend(name, values, options, signal)),
    );

  ofCluster(program, 'put <partition> <key> [value]')
    .description('put a record under a key; without a value, all of standard input is it')
    .addOption(formatOption())
    .addOption(writeLevel())
    .addHelpText(
      'after',
      examples('mendlog put settings colour green', `mendlog put settings size '{"width": 3}' --format json`),
    )
    .action((name, key, value, options) =>
      ask(async (signal) => (await import('./records/write.js')).runPut([name, key, value], options, signal)),
    );

  ofCluster(program, 'delete <partition> <key>')
    .description('delete a key')
    .addOption(writeLevel())
    .addHelpText('after', examples('mendlog delete settings size'))
    .action((name, key, options) =>
      ask(async (signal) => (await import('./records/write.js')).runDelete(name, key, options, signal)),
    );
}

function addReads(program: Command): void {
  ofCluster(program, 'get <partition> <key>')
    .description('print the record that holds a key')
    .option('--raw', 'only the value, without quotes')
    .addOption(readLevel())
    .addHelpText('after', examples('mendlog get settings colour --raw'))
    .action((name, key, options) =>
      ask(async (signal) => (await import('./records/read.js')).runGet(name, key, options, signal)),
    );

  ofCluster(program, 'read <partition> <id>')
    .description('print one record, by its id or version')
    .option('--raw', 'only the value, without quotes')
    .addOption(readLevel())
    .addHelpText('after', examples('mendlog read logs 1'))
    .action((name, id, options) =>
      ask(async (signal) => (await import('./records/read.js')).runRead(name, id, options, signal)),
    );

  ofCluster(program, 'scan <partition>')
    .description('print the records of a range, in order of version')
    .option('--from <id>', 'first record: id or version')
    .option('--to <id>', 'last record: id or version')
    .option(
      '--from-time <time>',
      'written since: 2026-11-24T12:00:00Z, or how long ago, such as 15m',
      pastTimeMs,
    )
    .option('--to-time <time>', 'written until', pastTimeMs)
    .option('--limit <n>', 'how many at most', integerFrom(0, Number.MAX_SAFE_INTEGER))
    .option('--reverse', 'from the last to the first')
    .option('--raw', 'only the values, without quotes')
    .addOption(readLevel())
    .addHelpText(
      'after',
      examples('mendlog scan logs --from-time 15m', 'mendlog scan logs --json --limit 100 | head -n 1'),
    )
    .action((name, options) =>
      ask(async (signal) => (await import('./records/scan.js')).runScan(name, options, signal)),
    );

  ofCluster(program, 'tail <partition>')
    .description('print the last records')
    .option('-n, --lines <n>', 'how many', integerFrom(0, 1_000_000), 10)
    .option('-f, --follow', 'go on with those that follow, until Ctrl-C')
    .option('--raw', 'only the values, without quotes')
    .addHelpText('after', examples('mendlog tail logs -n 20', 'mendlog tail -f logs'))
    .action((name, options) =>
      ask(async (signal) => (await import('./records/tail.js')).runTail(name, options, signal)),
    );
}

function addPartitions(program: Command): void {
  const partitions = program.command('partitions').description('list partitions, and change them');
  const commands = async () => await import('./operating/partitions.js');

  ofCluster(partitions, 'list', { isDefault: true })
    .description('all partitions (the default)')
    .addHelpText('after', examples('mendlog partitions'))
    .action((options) => ask(async (signal) => (await commands()).runList(options, signal)));

  ofCluster(partitions, 'show <partition>')
    .description('one partition, and its options')
    .addHelpText('after', examples('mendlog partitions show logs --json'))
    .action((name, options) => ask(async (signal) => (await commands()).runShow(name, options, signal)));

  withSettings(ofCluster(partitions, 'create <partition>'))
    .description('create a partition with options; without any it begins by itself with its first record')
    .option('--replicas <n>', 'how many nodes hold it, for good', integerFrom(1, 100))
    .addHelpText('after', examples('mendlog partitions create audit --max-age 90d'))
    .action((name, options) => ask(async (signal) => (await commands()).runCreate(name, options, signal)));

  withSettings(ofCluster(partitions, 'configure <partition>'))
    .description('replace its options: what is left out follows the defaults again')
    .addHelpText('after', examples('mendlog partitions configure audit --max-bytes 10G --consistency ALL'))
    .action((name, options) => ask(async (signal) => (await commands()).runConfigure(name, options, signal)));

  ofCluster(partitions, 'trim <partition> <id>')
    .description('remove its oldest records, up to this one, from all nodes')
    .addHelpText('after', examples('mendlog partitions trim logs 1'))
    .action((name, id, options) =>
      ask(async (signal) => (await commands()).runTrim(name, id, options, signal)),
    );

  ofCluster(partitions, 'drop <partition>')
    .description('remove all its records and options, from all nodes')
    .option('--yes', 'do not ask')
    .addHelpText('after', examples('mendlog partitions drop audit --yes'))
    .action((name, options) => ask(async (signal) => (await commands()).runDrop(name, options, signal)));
}

function addTokens(program: Command): void {
  const tokens = program.command('token').description('make, list and revoke tokens');
  const commands = async () => await import('./operating/tokens.js');
  const onPartitions = 'name, or how names begin: orders*; may be given more than once';

  ofCluster(tokens, 'create')
    .description('make a token, and print it in the last line')
    .option('--name <name>', 'what people know it by')
    .option('--read <partition>', onPartitions, listed)
    .option('--append <partition>', onPartitions, listed)
    .option('--put <partition>', onPartitions, listed)
    .option('--delete <partition>', onPartitions, listed)
    .option('--administer <partition>', 'the same: create, configure, trim and drop', listed)
    .option('--observe', 'see health, metrics, hints and jobs')
    .option('--operate', 'start and stop repairs, and what --observe allows')
    .option('--prefix <text>', 'its partitions are those that begin so, without it in their names')
    .option('--expires <duration>', 'how long it lives, such as 30d (default: 1y)', durationMs)
    .option('--keep <file>', 'write it to this file and do not print it; a valid token there stays as it is')
    .addHelpText(
      'after',
      examples(
        "mendlog token create --read 'orders*' --append 'orders*' --expires 30d",
        'mendlog token create --name shipper --append logs',
      ),
    )
    .action((options) => ask(async (signal) => (await commands()).runCreate(options, signal)));

  ofCluster(tokens, 'list', { isDefault: true })
    .description('all tokens that you may revoke (the default)')
    .addHelpText('after', examples('mendlog token'))
    .action((options) => ask(async (signal) => (await commands()).runList(options, signal)));

  ofCluster(tokens, 'revoke <token>')
    .description('end a token, by its id or name, and those that it has made')
    .addHelpText('after', examples('mendlog token revoke shipper'))
    .action((id, options) => ask(async (signal) => (await commands()).runRevoke(id, options, signal)));
}

function addOperations(program: Command): void {
  ofCluster(program, 'status')
    .description('how the cluster and its nodes are')
    .addHelpText('after', examples('mendlog status', 'mendlog status --cluster http://127.0.0.1:8080 --json'))
    .action((options) =>
      ask(async (signal) => (await import('./operating/status.js')).runStatus(options, signal)),
    );

  ofCluster(program, 'jobs')
    .description('comparisons of partitions between nodes, newest first')
    .addOption(new Option('--status <status>', 'only those').choices(JOB_STATUSES))
    .option('--limit <n>', 'how many at most', integerFrom(1, 1000), 20)
    .addHelpText('after', examples('mendlog jobs --status FAILED'))
    .action((options) =>
      ask(async (signal) => (await import('./operating/jobs.js')).runJobs(options, signal)),
    );

  ofCluster(program, 'repair [partition]')
    .description('compare all partitions between nodes now, or one, and bring each node what it lacks')
    .option('--preview', 'only tell what is missing where')
    .addHelpText('after', examples('mendlog repair --preview', 'mendlog repair logs'))
    .action((name, options) =>
      ask(async (signal) => (await import('./operating/repair.js')).runRepair(name, options, signal)),
    );

  ofCluster(program, 'hints')
    .description('how many writes are kept for nodes that were away')
    .addHelpText('after', examples('mendlog hints'))
    .action((options) =>
      ask(async (signal) => (await import('./operating/hints.js')).runHints(options, signal)),
    );
}

function ofCluster(program: Command, nameAndArguments: string, how: { isDefault?: boolean } = {}): Command {
  return program
    .command(nameAndArguments, how)
    .option(
      '--cluster <url>',
      'a node or gateway, or several (default: MENDLOG_CLUSTER, else the local demo)',
      listed,
    )
    .option('--json', 'one JSON object a line')
    .option('--secret-file <file>', 'file with the cluster secret (else MENDLOG_CLUSTER_SECRET)')
    .option('--config <file>', 'file with settings (default: mendlog.json, where it is there)');
}

function withSettings(command: Command): Command {
  return command
    .addOption(
      new Option('--consistency <level>', 'level of calls that name none').choices(CONSISTENCY_LEVELS),
    )
    .option('--max-age <duration>', 'remove records that are older, such as 12h or 90d', durationMs)
    .option('--max-records <n>', 'remove the oldest beyond so many', integerFrom(0, Number.MAX_SAFE_INTEGER))
    .option('--max-bytes <bytes>', 'remove the oldest beyond so much, such as 500M or 10G', byteCount);
}

function formatOption(): Option {
  const what = `what a value is: text, a JSON value, or bytes to store as they are (at most ${LIMITS.valueBytesMax})`;
  return new Option('--format <format>', what).choices(VALUE_FORMATS).default('text');
}

function writeLevel(): Option {
  return new Option('--consistency <level>', 'how many replicas must have it').choices(WRITE_LEVELS);
}

function readLevel(): Option {
  return new Option('--consistency <level>', 'how many replicas are asked').choices(CONSISTENCY_LEVELS);
}

/** A test runs each of them. */
function examples(...lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  ${line}`).join('\n')}`;
}

/** Whoever has read enough of the output, as `head` has, is content. */
function ask(command: CommandRun): Promise<void> {
  return run(command, { statusOf: exitStatusOf, unreadStatus: 0 });
}
