/** Defines `mendlog partitions`. */

import { CONSISTENCY_LEVELS } from '@mendlog/core/quorum';
import { Option } from 'commander';
import { withLogFormat } from './log-format-flags.ts';
import type { MendlogCommand } from './mendlog-command.ts';
import { clusterAction, clusterCommand, partitionCommand } from './shared-flags.ts';
import { byteCount, durationMs, integerFrom } from './value-parsers.ts';

export function addPartitionCommands(program: MendlogCommand): void {
  const partitions = program.command('partitions').description('list and manage partitions');
  const commands = async () => await import('../operating/partitions.ts');

  clusterCommand(partitions, 'list', { isDefault: true })
    .description('list all partitions (default)')
    .examples('mendlog partitions')
    .action(clusterAction(async () => (await commands()).runList));

  partitionCommand(partitions, 'show')
    .description('show a partition and its options')
    .examples('mendlog partitions show logs --json')
    .action(clusterAction(async () => (await commands()).runShow));

  withSettings(partitionCommand(partitions, 'create'))
    .description('create a partition with options (otherwise the first write creates it)')
    .option('--replicas <n>', 'replication factor (cannot be changed later)', integerFrom(1, 100))
    .examples('mendlog partitions create audit --max-age 90d')
    .action(clusterAction(async () => (await commands()).runCreate));

  withSettings(partitionCommand(partitions, 'update'))
    .description('change some options of a partition, and keep the others')
    .option('--no-consistency', "use the cluster's default level")
    .option('--no-max-age', 'remove the age limit')
    .option('--no-max-records', 'remove the record limit')
    .option('--no-max-bytes', 'remove the size limit')
    .option('--no-time-zone', 'read log times without a zone as UTC')
    .option('--no-log-format', 'remove the whole log format')
    .option('--no-pattern', 'remove the pattern')
    .option('--no-time-field', 'detect which field has the time')
    .option('--no-time-layout', 'detect how times are written')
    .option('--no-level-field', 'detect which field has the level')
    .option('--no-level-scale', 'detect what levels mean')
    .option('--no-text-fields', 'take fields from the messages of text lines only')
    .option('--no-wait-for', 'stop waiting for a consumer')
    .option('--dry-run', 'only show what would be deleted')
    .option(
      '-y, --yes',
      'do not ask before records are deleted, or a retention rule starts or stops applying',
    )
    .examples('mendlog partitions update audit --max-bytes 10G --no-max-age')
    .action(clusterAction(async () => (await commands()).runUpdate));

  partitionCommand(partitions, 'trim')
    .argument('<id>', 'id or version of the last record to delete')
    .description('delete records up to and including <id> on all nodes')
    .examples('mendlog partitions trim logs 1')
    .action(clusterAction(async () => (await commands()).runTrim));

  partitionCommand(partitions, 'drop')
    .description('delete a partition, with its records and options, on all nodes')
    .option('-y, --yes', 'skip the confirmation prompt')
    .examples('mendlog partitions drop audit --yes')
    .action(clusterAction(async () => (await commands()).runDrop));
}

function withSettings(command: MendlogCommand): MendlogCommand {
  command
    .addOption(new Option('--consistency <level>', 'default consistency level').choices(CONSISTENCY_LEVELS))
    .option('--max-age <duration>', 'delete records older than this, such as 12h or 90d', durationMs)
    .option('--max-records <n>', 'keep at most this many records', integerFrom(0, Number.MAX_SAFE_INTEGER))
    .option('--max-bytes <bytes>', 'keep at most this much data, such as 500M or 10G', byteCount)
    .option('--time-zone <zone>', 'zone of log times that state none, such as Europe/Berlin')
    .option('--wait-for <consumer>', 'delete only records that this consumer has handled');
  return withLogFormat(command);
}
