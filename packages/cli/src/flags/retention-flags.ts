/** Defines `mendlog retention`. */

import type { MendlogCommand } from './mendlog-command.ts';
import { clusterAction, clusterCommand } from './shared-flags.ts';
import { byteCount, durationMs } from './value-parsers.ts';

export function addRetentionCommands(program: MendlogCommand): void {
  const retention = program.command('retention').description('limit the age and size of partitions by name');
  const commands = async () => await import('../operating/retention.ts');
  const changing = (name: string): MendlogCommand =>
    clusterCommand(retention, name)
      .argument('<pattern>', "a partition name, or a prefix in quotes, such as 'app*'")
      .option('--dry-run', 'only show what would be deleted')
      .option('-y, --yes', 'skip the confirmation prompt');

  clusterCommand(retention, 'list', { isDefault: true })
    .description('list the retention rules (default)')
    .examples('mendlog retention')
    .action(clusterAction(async () => (await commands()).runList));

  changing('set')
    .description('create or replace the rule for existing and future partitions')
    .option('--max-age <duration>', 'delete records older than this, such as 12h or 14d', durationMs)
    .option('--max-total <bytes>', 'compressed size of all these partitions together, such as 50G', byteCount)
    .examples("mendlog retention set 'app*' --max-age 14d --max-total 50G --yes")
    .action(clusterAction(async () => (await commands()).runSet));

  changing('remove')
    .description('remove a rule; a broader rule then applies to its partitions')
    .examples("mendlog retention remove 'app*' --yes")
    .action(clusterAction(async () => (await commands()).runRemove));
}
