/** The tree of all commands. main.ts runs it, and the command-line reference is generated from it. */

import { LIMITS, RELEASE_VERSION } from '@mendlog/core';
import { CONSISTENCY_LEVELS } from '@mendlog/core/quorum';
import { InvalidArgumentError, Option } from 'commander';
import { lazyAction } from './common/run-command.ts';
import { addCompletion } from './completion.ts';
import { addClusterCommands } from './flags/cluster-commands.ts';
import { MendlogCommand } from './flags/mendlog-command.ts';
import { addShipCommand } from './flags/ship-flags.ts';
import { addTransferCommands } from './flags/transfer-flags.ts';
import { integerFrom, listed, numberFrom } from './flags/value-parsers.ts';

export const program = new MendlogCommand('mendlog')
  .description('a self-healing replicated log')
  .version(RELEASE_VERSION);

// Subcommands inherit the output configuration, so it must be set before they are added.
program.configureOutput({ outputError: (text, write) => write(usageSentence(text)) });
program.allowExcessArguments().hook('preAction', (_, command) => {
  // Commander's own error only counts the extra arguments, and may name a command the user never typed.
  const isAny = command.registeredArguments.at(-1)?.variadic === true;
  const extra = isAny ? undefined : command.args[command.registeredArguments.length];
  const remedy = command.name() === 'query' ? ': put the whole query in quotes' : '';
  if (extra !== undefined) command.error(`unexpected argument '${extra}'${remedy}`);
});

program.commandsGroup('Run and maintain a node:');
const serve = program
  .command('serve')
  .description('run one node')
  .option('--id <node>', 'id of this node')
  .option('--data <dir>', 'data directory (created if missing)')
  .option('--listen <host:port>', 'address to listen on')
  .option(
    '--advertise <url>',
    'where other nodes and clients reach this one (default: its --peer entry, then --listen)',
  )
  .option('--zone <name>', 'rack or availability zone, over which replicas are spread')
  .option(
    '--join <url>',
    'member of a running cluster; the node waits for mendlog cluster add (repeatable)',
    listed,
  )
  .option(
    '--recover',
    'recover from the other replicas first, as after a rolled-back snapshot or a lost meta.json',
  );
withServerOptions(serve).action(lazyAction(async () => (await import('./server/serve.ts')).runServe));

const gateway = program
  .command('gateway')
  .description('run a gateway, which serves the cluster API but stores no data')
  .option('--listen <host:port...>', 'one or more addresses to listen on');
withServerOptions(gateway).action(
  lazyAction(async () => (await import('./server/run-gateway.ts')).runGateway),
);

program
  .command('probe')
  .description('check that the node or gateway with these settings responds')
  .option('--ready', 'check /readyz instead of /livez')
  .option('--synced', 'check /readyz?synced=true, before you restart the next node')
  .option('--listen <host:port>', 'its address (default: from its settings and, in a container, its flags)')
  .configOption()
  .action(lazyAction(async () => (await import('./server/probe.ts')).runProbe));

program
  .command('check')
  .description('check the data of a stopped node for corruption')
  .option('--data <dir>', 'data directory of the node')
  .option('--partitions', 'list the partitions that have records, instead of checking')
  .secretOption()
  .configOption()
  .action(lazyAction(async () => (await import('./offline/check.ts')).runCheck));

program
  .command('salvage')
  .description('export the intact records of a damaged store')
  .requiredOption('--data <dir>', 'the damaged store, such as data/set-aside/store-1')
  .requiredOption('--to <dir>', 'empty directory that gets an export of each partition')
  .secretOption()
  .configOption()
  .action(lazyAction(async () => (await import('./offline/salvage.ts')).runSalvage));

program
  .command('migrate')
  .description('convert the data of a stopped node to the current store format, as its start would')
  .option('--data <dir>', 'data directory of the node')
  .option('--to <dir>', 'write to this empty directory, and leave the original as it is')
  .secretOption()
  .configOption()
  .action(lazyAction(async () => (await import('./offline/migrate.ts')).runMigrate));

program.commandsGroup('Back up and copy data:');
addTransferCommands(program);

program.commandsGroup('Try and test:');
withLocalCluster(
  program
    .command('demo', { isDefault: true })
    .description('run three nodes, break one, and watch the cluster heal')
    .option('--input <file...>', 'log files to write (default: logs found on this machine)')
    .option('--data <dir>', 'data directory (default: a temporary directory, removed on exit)'),
)
  .option('--exit', 'exit after the demo instead of continuing to serve')
  .option('--json', 'print the result as one JSON object on the last line')
  .action(lazyAction(async () => (await import('./demo/demo.ts')).runDemo));

withLocalCluster(
  program
    .command('dev')
    .description('run a three-node development cluster with persistent data')
    .option('--data <dir>', 'data directory (default: mendlog-data)'),
)
  .option('--open', 'allow access without a token')
  .option('--open-if-new', 'allow it for a new directory, until a start requires tokens (as setup.sh does)')
  .optionExcluding(['open'], '--tokens', 'require tokens, even with --open-if-new')
  .action(lazyAction(async () => (await import('./local-cluster/dev.ts')).runDev));

program
  .command('load-test')
  .description('measure the throughput and latency of a running cluster')
  .option('--seconds <n>', 'duration in seconds', numberFrom(0.1, 86_400), 20)
  .option('--writers <n>', 'concurrent writers, one request in flight each', integerFrom(1, 100_000), 256)
  .option('--value-bytes <n>', 'value size in bytes', integerFrom(0, LIMITS.valueBytesMax), 256)
  .option('--partitions <n>', 'number of partitions to write to', integerFrom(1, 100_000), 16)
  .addOption(
    new Option('--consistency <level>', 'consistency level').choices(CONSISTENCY_LEVELS).default('QUORUM'),
  )
  .option('--read-share <share>', 'fraction of requests that are reads, 0 to 1', numberFrom(0, 1), 0)
  .option('--base-port <port>', 'first port of the cluster, used by its gateway (default: 8080)', portNumber)
  .secretOption()
  .configOption()
  .option('--json', 'print the result as one JSON object on the last line')
  .action(lazyAction(async () => (await import('./load-test/load-test.ts')).runLoadTest));

program
  .command('integration-test')
  .description('start a temporary cluster, inject failures, and check that it heals')
  .action(
    lazyAction(async () => (await import('./integration-test/integration-test.ts')).runIntegrationTest),
  );

addClusterCommands(program);
addShipCommand(program);
program.helpCommand(true);
addCompletion(program);

/** Formats a usage error as one line, like every other error. */
function usageSentence(text: string): string {
  const sentence = text
    .replace(/^error: /, '')
    .replace(/\.?\s*$/, '')
    .replaceAll('\n', ' ');
  return `mendlog: ${sentence}; see mendlog --help\n`;
}

/** Adds the options shared by a node and a gateway. */
function withServerOptions(command: MendlogCommand): MendlogCommand {
  return command
    .option('--peer <id=url>', 'cluster member (repeat for each node)', collectPeer)
    .secretOption()
    .option(
      '--previous-secret-file <file>',
      'secret that is being rotated out (default: read MENDLOG_PREVIOUS_SECRET)',
    )
    .configOption()
    .option('--stop-with-stdin', 'exit when stdin closes, for example when the parent process dies');
}

/** Adds the options shared by the commands that start a local cluster. */
function withLocalCluster(command: MendlogCommand): MendlogCommand {
  return command
    .option(
      '--base-port <port>',
      'first of eight ports: gateway, three nodes, gateway (default: 8080)',
      portNumber,
    )
    .secretOption()
    .configOption();
}

/** Collects the `--peer` values as text. They are parsed and validated later, together with the other settings. */
function collectPeer(text: string, peers: readonly string[] = []): readonly string[] {
  return [...peers, text];
}

function portNumber(text: string): number {
  const port = Number(text);
  // Seven more ports follow the first.
  if (!Number.isInteger(port) || port < 1 || port > 65_535 - 7)
    throw new InvalidArgumentError('expected a port from 1 to 65528');
  return port;
}
