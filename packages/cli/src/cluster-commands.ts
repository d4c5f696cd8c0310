/** Defines the commands that operate on a running cluster. program.ts defines the others. */

import { CONSISTENCY_LEVELS, JOB_STATUSES, LIMITS } from '@mendlog/core';
import { type Command, Option } from 'commander';
import { byteCount, durationMs, integerFrom, listed, pastTimeMs, regularExpression } from './arguments.js';
import { clusterCommand, examples, exec, outputFormat, readLevel, writeLevel } from './command-parts.js';
import { addMembershipCommands } from './membership-commands.js';
import { VALUE_FORMATS } from './records/value-format.js';
import { addRetentionCommands } from './retention-commands.js';
import { addSearchCommands } from './search-commands.js';

export function addClusterCommands(program: Command): void {
  program.commandsGroup('Read and write a running cluster:');
  addWrites(program);
  addReads(program);
  addSearchCommands(program);
  program.commandsGroup('Operate a running cluster:');
  addPartitions(program);
  addRetentionCommands(program);
  addConsumers(program);
  addTokens(program);
  addOperations(program);
  addMembershipCommands(program);
  program.commandsGroup('Other commands:');
}

function addWrites(program: Command): void {
  clusterCommand(program, 'append')
    .argument('<partition>', 'name of the partition')
    .argument('[value...]', 'one value per record (default: read stdin)')
    .description('append the given values, or one record per line of stdin (UTF-8, UTF-16 or gzip)')
    .addOption(formatOption())
    .option(
      '--keep-going',
      'store invalid lines as text or bytes, and skip overlong ones, instead of stopping',
    )
    .option(
      '--multiline <pattern>',
      'regular expression for the first line of a record; other lines are joined to it',
      regularExpression,
    )
    .addOption(writeLevel())
    .addHelpText(
      'after',
      examples(
        'mendlog append logs "hello"',
        'cat app.log | mendlog append logs',
        "gzip <app.log | mendlog append logs --keep-going --multiline '^\\S'",
      ),
    )
    .action((name, values, options) =>
      exec(async (signal) => (await import('./records/append.js')).runAppend(name, values, options, signal)),
    );

  clusterCommand(program, 'put')
    .argument('<partition>', 'name of the partition')
    .argument('<key>', 'key of the record')
    .argument('[value]', 'value to store (default: read stdin)')
    .description('set a key to the given value, or to the contents of stdin')
    .addOption(formatOption())
    .addOption(writeLevel())
    .addHelpText(
      'after',
      examples('mendlog put settings colour green', `mendlog put settings size '{"width": 3}' --format json`),
    )
    .action((name, key, value, options) =>
      exec(async (signal) =>
        (await import('./records/put-delete.js')).runPut([name, key, value], options, signal),
      ),
    );

  clusterCommand(program, 'delete')
    .argument('<partition>', 'name of the partition')
    .argument('<key>', 'key of the record')
    .description('delete a key')
    .addOption(writeLevel())
    .addHelpText('after', examples('mendlog delete settings size'))
    .action((name, key, options) =>
      exec(async (signal) => (await import('./records/put-delete.js')).runDelete(name, key, options, signal)),
    );
}

function addReads(program: Command): void {
  clusterCommand(program, 'get')
    .argument('<partition>', 'name of the partition')
    .argument('<key>', 'key of the record')
    .description('print the current record for a key')
    .option('--raw', 'print only the value, unquoted')
    .addOption(outputFormat())
    .addOption(readLevel())
    .addHelpText('after', examples('mendlog get settings colour --raw'))
    .action((name, key, options) =>
      exec(async (signal) => (await import('./records/read-get.js')).runGet(name, key, options, signal)),
    );

  clusterCommand(program, 'keys')
    .argument('<partition>', 'name of the partition')
    .description('print the live keys with their values, in key order')
    .option('--prefix <text>', 'only keys that begin with this text')
    .option('--after <key>', 'begin after this key')
    .option('--limit <n>', 'maximum number of keys', integerFrom(0, Number.MAX_SAFE_INTEGER))
    .option('--raw', 'print only the values, unquoted')
    .addOption(outputFormat())
    .addOption(readLevel())
    .addHelpText('after', examples('mendlog keys settings --prefix col'))
    .action((name, options) =>
      exec(async (signal) => (await import('./records/keys.js')).runKeys(name, options, signal)),
    );

  clusterCommand(program, 'read')
    .argument('<partition>', 'name of the partition')
    .argument('<id>', 'id or version of the record')
    .description('print one record, by its id or version')
    .option('--raw', 'print only the value, unquoted')
    .addOption(outputFormat())
    .addOption(readLevel())
    .addHelpText('after', examples('mendlog read logs 1'))
    .action((name, id, options) =>
      exec(async (signal) => (await import('./records/read-get.js')).runRead(name, id, options, signal)),
    );

  clusterCommand(program, 'scan')
    .argument('<partition>', 'name of the partition')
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
    .addHelpText(
      'after',
      examples('mendlog scan logs --from-time 15m', 'mendlog scan logs --json --limit 100 | head -n 1'),
    )
    .action((name, options) =>
      exec(async (signal) => (await import('./records/scan.js')).runScan(name, options, signal)),
    );

  clusterCommand(program, 'tail')
    .argument('<partition>', 'name of the partition')
    .description('print the last records')
    .option('-n, --lines <n>', 'number of records', integerFrom(0, 1_000_000), 10)
    .option('-f, --follow', 'keep printing new records until Ctrl-C')
    .option('--raw', 'print only the values, unquoted')
    .addOption(outputFormat())
    .addHelpText('after', examples('mendlog tail logs -n 20', 'mendlog tail -f logs'))
    .action((name, options) =>
      exec(async (signal) => (await import('./records/tail.js')).runTail(name, options, signal)),
    );
}

function addPartitions(program: Command): void {
  const partitions = program.command('partitions').description('list and manage partitions');
  const commands = async () => await import('./operating/partitions.js');

  clusterCommand(partitions, 'list', { isDefault: true })
    .description('list all partitions (default)')
    .addHelpText('after', examples('mendlog partitions'))
    .action((options) => exec(async (signal) => (await commands()).runList(options, signal)));

  clusterCommand(partitions, 'show')
    .argument('<partition>', 'name of the partition')
    .description('show a partition and its options')
    .addHelpText('after', examples('mendlog partitions show logs --json'))
    .action((name, options) => exec(async (signal) => (await commands()).runShow(name, options, signal)));

  withSettings(clusterCommand(partitions, 'create'))
    .argument('<partition>', 'name of the partition')
    .description('create a partition with options (otherwise the first write creates it)')
    .option('--replicas <n>', 'replication factor (cannot be changed later)', integerFrom(1, 100))
    .addHelpText('after', examples('mendlog partitions create audit --max-age 90d'))
    .action((name, options) => exec(async (signal) => (await commands()).runCreate(name, options, signal)));

  withSettings(clusterCommand(partitions, 'update'))
    .argument('<partition>', 'name of the partition')
    .description('change some options of a partition, and keep the others')
    .option('--no-consistency', "use the cluster's default level")
    .option('--no-max-age', 'remove the age limit')
    .option('--no-max-records', 'remove the record limit')
    .option('--no-max-bytes', 'remove the size limit')
    .option('--no-time-zone', 'read log times without a zone as UTC')
    .option('--no-wait-for', 'stop waiting for a consumer')
    .addHelpText('after', examples('mendlog partitions update audit --max-bytes 10G --no-max-age'))
    .action((name, options) => exec(async (signal) => (await commands()).runUpdate(name, options, signal)));

  withSettings(clusterCommand(partitions, 'configure'))
    .argument('<partition>', 'name of the partition')
    .description('replace the options of a partition; omitted options revert to their defaults')
    .addHelpText('after', examples('mendlog partitions configure audit --max-bytes 10G --consistency ALL'))
    .action((name, options) =>
      exec(async (signal) => (await commands()).runConfigure(name, options, signal)),
    );

  clusterCommand(partitions, 'trim')
    .argument('<partition>', 'name of the partition')
    .argument('<id>', 'id or version of the last record to delete')
    .description('delete records up to and including <id> on all nodes')
    .addHelpText('after', examples('mendlog partitions trim logs 1'))
    .action((name, id, options) =>
      exec(async (signal) => (await commands()).runTrim(name, id, options, signal)),
    );

  clusterCommand(partitions, 'drop')
    .argument('<partition>', 'name of the partition')
    .description('delete a partition, with its records and options, on all nodes')
    .option('--yes', 'skip the confirmation prompt')
    .addHelpText('after', examples('mendlog partitions drop audit --yes'))
    .action((name, options) => exec(async (signal) => (await commands()).runDrop(name, options, signal)));
}

function addConsumers(program: Command): void {
  const consumers = program.command('consumers').description('list, reset, restrict and remove consumers');
  const commands = async () => await import('./operating/consumers.js');

  clusterCommand(consumers, 'list', { isDefault: true })
    .argument('[partition]', 'name of a partition (default: all partitions)')
    .description('list all consumers, or those of a partition, with their lag (default)')
    .addHelpText('after', examples('mendlog consumers'))
    .action((name, options) => exec(async (signal) => (await commands()).runList(name, options, signal)));

  clusterCommand(consumers, 'reset')
    .argument('<partition>', 'name of the partition')
    .argument('<consumer>', 'name of the consumer')
    .description('move a consumer to the start or the end of its partition, or create it there')
    .addOption(
      new Option('--to <place>', 'where it continues').choices(['start', 'end']).makeOptionMandatory(),
    )
    .addHelpText('after', examples('mendlog consumers reset logs billing --to end'))
    .action((partition, name, options) =>
      exec(async (signal) => (await commands()).runReset([partition, name], options, signal)),
    );

  clusterCommand(consumers, 'restrict')
    .argument('<partition>', 'name of the partition')
    .argument('<consumer>', 'name of the consumer')
    .argument('<tokens...>', 'ids or names of the tokens')
    .description('let only these tokens (IDs or names), and the cluster secret, run a consumer')
    .addHelpText('after', examples('mendlog consumers restrict logs billing 3f9a1c0b7d2e'))
    .action((partition, name, tokens, options) =>
      exec(async (signal) =>
        (await commands()).runRestrict([partition, name], { ...options, tokens }, signal),
      ),
    );

  clusterCommand(consumers, 'unrestrict')
    .argument('<partition>', 'name of the partition')
    .argument('<consumer>', 'name of the consumer')
    .description('let any token that can read the partition run a consumer')
    .addHelpText('after', examples('mendlog consumers unrestrict logs billing'))
    .action((partition, name, options) =>
      exec(async (signal) =>
        (await commands()).runRestrict([partition, name], { ...options, tokens: null }, signal),
      ),
    );

  clusterCommand(consumers, 'remove')
    .argument('<partition>', 'name of the partition')
    .argument('<consumer>', 'name of the consumer')
    .description('forget a consumer that is not active')
    .addHelpText('after', examples('mendlog consumers remove logs billing'))
    .action((partition, name, options) =>
      exec(async (signal) => (await commands()).runRemove([partition, name], options, signal)),
    );
}

function addTokens(program: Command): void {
  const tokens = program.command('token').description('create, list and revoke tokens');
  const commands = async () => await import('./operating/tokens.js');
  const allow = (what: string) => `allow ${what} (partition name or pattern, such as orders*; repeatable)`;

  clusterCommand(tokens, 'create')
    .description('create a token and print it on the last line')
    .option('--name <name>', 'human-readable name')
    .option('--read <partition>', allow('reads'), listed)
    .option('--append <partition>', allow('appends'), listed)
    .option('--put <partition>', allow('puts'), listed)
    .option('--delete <partition>', allow('deletes'), listed)
    .option(
      '--administer <partition>',
      'allow create, configure, trim and drop (name or pattern, repeatable)',
      listed,
    )
    .option('--observe', 'allow reading health, metrics, hints and jobs')
    .option('--operate', 'allow starting and stopping repairs; implies --observe')
    .option('--prefix <text>', 'restrict the token to partitions with this prefix, which it omits from names')
    .option('--expires <duration>', 'lifetime, such as 30d (default: 1y)', durationMs)
    .option('--keep <file>', 'save the token to a file instead of printing it; keeps an existing valid token')
    .addHelpText(
      'after',
      examples(
        "mendlog token create --read 'orders*' --append 'orders*' --expires 30d",
        'mendlog token create --name shipper --append logs',
      ),
    )
    .action((options) => exec(async (signal) => (await commands()).runCreate(options, signal)));

  clusterCommand(tokens, 'list', { isDefault: true })
    .description('list the tokens that you can revoke (default)')
    .addHelpText('after', examples('mendlog token'))
    .action((options) => exec(async (signal) => (await commands()).runList(options, signal)));

  clusterCommand(tokens, 'revoke')
    .argument('<token>', 'id or name of the token')
    .description('revoke a token by id or name, and all tokens created with it')
    .addHelpText('after', examples('mendlog token revoke shipper'))
    .action((id, options) => exec(async (signal) => (await commands()).runRevoke(id, options, signal)));
}

function addOperations(program: Command): void {
  clusterCommand(program, 'status')
    .description('show the health of the cluster and its nodes')
    .option('--disk', 'show only the free space of each node and the size of each partition')
    .addHelpText('after', examples('mendlog status', 'mendlog status --cluster http://127.0.0.1:8080 --json'))
    .action((options) =>
      exec(async (signal) => (await import('./operating/status.js')).runStatus(options, signal)),
    );

  clusterCommand(program, 'jobs')
    .description('list repair jobs, newest first')
    .addOption(new Option('--status <status>', 'filter by status').choices(JOB_STATUSES))
    .option('--limit <n>', 'maximum number of jobs', integerFrom(1, 1000), 20)
    .addHelpText('after', examples('mendlog jobs --status FAILED'))
    .action((options) =>
      exec(async (signal) => (await import('./operating/jobs.js')).runJobs(options, signal)),
    );

  clusterCommand(program, 'repair')
    .argument('[partition]', 'name of a partition (default: all partitions)')
    .description('compare the replicas of one or all partitions and copy missing records')
    .option('--preview', 'report missing records without repairing them')
    .addHelpText('after', examples('mendlog repair --preview', 'mendlog repair logs'))
    .action((name, options) =>
      exec(async (signal) => (await import('./operating/repair.js')).runRepair(name, options, signal)),
    );

  clusterCommand(program, 'hints')
    .description('count pending hints (writes queued for unreachable nodes)')
    .addHelpText('after', examples('mendlog hints'))
    .action((options) =>
      exec(async (signal) => (await import('./operating/hints.js')).runHints(options, signal)),
    );
}

function withSettings(command: Command): Command {
  return command
    .addOption(new Option('--consistency <level>', 'default consistency level').choices(CONSISTENCY_LEVELS))
    .option('--max-age <duration>', 'delete records older than this, such as 12h or 90d', durationMs)
    .option('--max-records <n>', 'keep at most this many records', integerFrom(0, Number.MAX_SAFE_INTEGER))
    .option('--max-bytes <bytes>', 'keep at most this much data, such as 500M or 10G', byteCount)
    .option(
      '--time-zone <zone>',
      'zone of log times that state none, such as Europe/Berlin (kept if omitted)',
    )
    .option('--wait-for <consumer>', 'delete only records that this consumer has handled');
}

function formatOption(): Option {
  const what = `value format: text, JSON or raw bytes (at most ${LIMITS.valueBytesMax} bytes)`;
  return new Option('--format <format>', what).choices(VALUE_FORMATS).default('text');
}
