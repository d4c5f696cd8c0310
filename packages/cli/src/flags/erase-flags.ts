/** The flags of `erase` and `wipe`. */
import { Option } from 'commander';
import type { MendlogCommand } from './mendlog-command.ts';
import { clusterAction, clusterCommand } from './shared-flags.ts';
import { durationMs } from './value-parsers.ts';

export function addEraseCommands(program: MendlogCommand): void {
  const wait = (): Option =>
    new Option(
      '--wait <duration>',
      'how long the wipe waits for nodes that are down or stale (default: 1m)',
    ).argParser(durationMs);

  clusterCommand(program, 'erase')
    .argument('[partitions]', 'names, separated by commas; each may end in *')
    .argument('[filter]', 'a query without pipes, or - to read it from standard input')
    .description('erase records for good, and wipe their bytes from all nodes')
    .option(
      '--record <version...>',
      'erase these records of one partition, instead of those that match a filter',
    )
    .optionExcluding(
      ['record', 'reapply'],
      '--unreadable',
      'erase the records of one partition that have no intact copy',
    )
    .option(
      '--backups <location>',
      "save receipts with the cluster's backups, so that restores leave the records out",
    )
    .optionExcluding(
      ['record', 'dryRun'],
      '--reapply',
      'erase the records of all receipts in --backups again',
    )
    .option('--no-wipe', 'leave the bytes on disk until the next mendlog wipe')
    .addOption(wait())
    .option('--dry-run', 'only show what would be erased')
    .option('-y, --yes', 'do not ask for confirmation')
    .examples(
      `mendlog erase 'logs*' 'user.email:="ann@example.com"' --dry-run`,
      'mendlog erase logs --record 1042-0k3v9x2m7q1ab --no-wipe --yes',
      "mendlog erase 'logs*' '*hunter2*' --backups ./backups --yes",
    )
    .action(clusterAction(async () => (await import('../operating/erase.ts')).runErase));

  clusterCommand(program, 'wipe')
    .description(
      'remove the bytes of all erased, deleted, overwritten, trimmed and dropped values from all nodes',
    )
    .addOption(wait())
    .examples('mendlog wipe', 'mendlog wipe --wait 10m')
    .action(clusterAction(async () => (await import('../operating/wipe.ts')).runWipe));
}
