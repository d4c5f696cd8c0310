/** Defines `mendlog cluster` and its subcommands. */

import type { MendlogCommand } from './mendlog-command.ts';
import { clusterAction, clusterCommand, exec } from './shared-flags.ts';
import { byteCount, integerFrom } from './value-parsers.ts';

const commands = async () => await import('../operating/membership.ts');

export function addMembershipCommands(program: MendlogCommand): void {
  const cluster = program.command('cluster').description('list, add and remove nodes');
  const factor = integerFrom(1, 100);
  const change = (name: string, description: string): MendlogCommand =>
    clusterCommand(cluster, name)
      .description(description)
      .option('--dry-run', 'only check the change, and print what it would copy')
      .option(
        '--rate <bytes>',
        'bytes per second that each node copies, such as 50M (default: no limit)',
        byteCount,
      )
      .option('-y, --yes', 'skip the confirmation prompt');

  clusterCommand(cluster, 'status', { isDefault: true })
    .description('list the members, the nodes that wait to be added, and the change in progress (default)')
    .examples('mendlog cluster status')
    .action(clusterAction(async () => (await commands()).runMembers));

  change('add', 'add nodes that were started with serve --join')
    .argument('<node...>', 'ids of the nodes')
    .option('--factor <n>', 'also set the replication factor', factor)
    .examples('mendlog cluster add node4 --dry-run', 'mendlog cluster add node4 --rate 50M --yes')
    .action((add, options) =>
      exec(async (signal) =>
        (await commands()).runChange({ add, replicationFactor: options.factor }, options, signal),
      ),
    );

  change('remove', 'move the data off nodes, and remove them')
    .argument('<node...>', 'ids of the nodes')
    .option('--gone', 'do not wait for the nodes, which are down for good')
    .option('--factor <n>', 'also set the replication factor', factor)
    .examples('mendlog cluster remove node4 --yes')
    .action((nodes, options) => {
      const request = { [options.gone ? 'gone' : 'remove']: nodes, replicationFactor: options.factor };
      return exec(async (signal) => (await commands()).runChange(request, options, signal));
    });

  change('replace', 'replace a node that is down for good by one started with serve --join')
    .argument('<old>', 'id of the node that is down')
    .argument('<new>', 'id of the node that takes its place')
    .examples('mendlog cluster replace node3 node5 --dry-run')
    .action((old, fresh, options) =>
      exec(async (signal) => (await commands()).runChange({ gone: [old], add: [fresh] }, options, signal)),
    );

  change('set-factor', 'set the replication factor of the partitions without their own')
    .argument('<n>', 'replicas per partition', factor)
    .examples('mendlog cluster set-factor 2 --dry-run')
    .action((replicationFactor, options) =>
      exec(async (signal) => (await commands()).runChange({ replicationFactor }, options, signal)),
    );

  clusterCommand(cluster, 'abort')
    .description('abort the change in progress, and return to the old members')
    .examples('mendlog cluster abort || mendlog cluster status')
    .action(clusterAction(async () => (await commands()).runAbort));

  clusterCommand(cluster, 'proof')
    .description('print the bearer token that stands for the cluster secret, for changes over REST and tRPC')
    .examples('mendlog cluster proof --secret-file secret')
    .action((options) => exec(async () => (await commands()).runProof(options)));
}
