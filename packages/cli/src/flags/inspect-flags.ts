/** Defines `mendlog inspect`. */
import { withLogFormat } from './log-format-flags.ts';
import type { MendlogCommand } from './mendlog-command.ts';
import { clusterAction, clusterCommand, multiline } from './shared-flags.ts';
import { integerFrom } from './value-parsers.ts';

export function addInspectCommand(program: MendlogCommand): void {
  withLogFormat(clusterCommand(program, 'inspect'))
    .argument('<source>', 'a file, which needs no cluster, - for stdin, or else a partition')
    .description('show the format, times, levels and fields detected in a log')
    .option('--time-zone <zone>', 'zone of log times that state none, such as Europe/Berlin')
    .addOption(multiline())
    .option(
      '--limit <n>',
      'records to examine: the first of a file, or the last of a partition',
      integerFrom(1, 100_000),
      1000,
    )
    .option('--partition', 'inspect the partition, even if a file has its name')
    .examples('mendlog inspect app.log', "mendlog inspect logs --time-layout '%d/%m/%Y %H:%M:%S'")
    .action(clusterAction(async () => (await import('../inspect/inspect.ts')).runInspect));
}
