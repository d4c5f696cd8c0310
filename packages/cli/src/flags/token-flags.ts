/** Defines `mendlog token`. */

import type { MendlogCommand } from './mendlog-command.ts';
import { clusterAction, clusterCommand } from './shared-flags.ts';
import { durationMs, listed } from './value-parsers.ts';

export function addTokenCommands(program: MendlogCommand): void {
  const tokens = program.command('token').description('create, list and revoke tokens');
  const commands = async () => await import('../operating/tokens.ts');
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
      'allow create, configure, trim, erase and drop (name or pattern, repeatable)',
      listed,
    )
    .option('--observe', 'allow reading health, metrics, hints and jobs')
    .option('--operate', 'allow starting and stopping repairs, and wiping; implies --observe')
    .option('--prefix <text>', 'restrict the token to partitions with this prefix, which it omits from names')
    .option('--expires <duration>', 'lifetime, such as 30d (default: 1y)', durationMs)
    .option(
      '--keep <file>',
      'save the token to a file instead of printing it; keeps a valid token that has these permissions',
    )
    .examples(
      "mendlog token create --read 'orders*' --append 'orders*' --expires 30d",
      'mendlog token create --name shipper --append logs',
    )
    .action(clusterAction(async () => (await commands()).runCreate));

  clusterCommand(tokens, 'list', { isDefault: true })
    .description('list the tokens that you can revoke (default)')
    .examples('mendlog token')
    .action(clusterAction(async () => (await commands()).runList));

  clusterCommand(tokens, 'revoke')
    .argument('<token>', 'id or name of the token')
    .description('revoke a token by id or name, and all tokens created with it')
    .examples('mendlog token revoke shipper')
    .action(clusterAction(async () => (await commands()).runRevoke));
}
