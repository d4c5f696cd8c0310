/** Options and helpers shared by the commands that operate on a running cluster. */
import { CONSISTENCY_LEVELS, WRITE_LEVELS } from '@mendlog/core/quorum';
import { Help, Option } from 'commander';
import { exitStatusOf } from '../common/exit-status.ts';
import { type CommandRun, lazyAction, run } from '../common/run-command.ts';
import { namingTokenSource } from '../connection/token-variable.ts';
import type { MendlogCommand } from './mendlog-command.ts';
import { addedField, listed, regularExpression } from './value-parsers.ts';

export function clusterCommand(
  program: MendlogCommand,
  name: string,
  how: { isDefault?: boolean } = {},
): MendlogCommand {
  const command = how.isDefault ? defaultCommand(program, name) : program.command(name);
  return withCluster(command).option('--json', 'print one JSON object per line');
}

/** Adds a cluster command whose first argument is the name of a partition. */
export function partitionCommand(program: MendlogCommand, name: string): MendlogCommand {
  return clusterCommand(program, name).argument('<partition>', 'name of the partition');
}

/** Adds the command that a group runs if none is named. The group then accepts its options, so its help lists them. */
export function defaultCommand(group: MendlogCommand, name: string): MendlogCommand {
  const added = group.command(name, { isDefault: true });
  // The group's other commands inherit this configuration.
  group.configureHelp({
    visibleOptions: (command) => new Help().visibleOptions(command === group ? added : command),
  });
  return added;
}

/** Adds the options that find a running cluster. */
export function withCluster(command: MendlogCommand): MendlogCommand {
  return command
    .option(
      '--cluster <url>',
      'node or gateway URLs (default: MENDLOG_CLUSTER, then the peers setting, then the local cluster)',
      listed,
    )
    .secretOption()
    .configOption();
}

/** Runs a cluster command and sets its exit status, which is 0 if the reader closes the pipe early, as `head` does. */
export function exec(command: CommandRun): Promise<void> {
  return run(async (signal) => (await command(signal).catch(namingTokenSource)) ?? 0, {
    statusOf: exitStatusOf,
    unreadStatus: 0,
  });
}

/** Like lazyAction(), for a cluster command. */
export function clusterAction(load: Parameters<typeof lazyAction>[0]): ReturnType<typeof lazyAction> {
  return lazyAction(load, exec);
}

export function outputFormat(): Option {
  return new Option('--format <format>', 'print only the values, exactly as stored')
    .choices(['bytes'])
    .conflicts(['raw', 'json']);
}

export function multiline(): Option {
  return new Option(
    '--multiline <pattern>',
    'auto to join stack traces and lines without a time, or a regular expression for the first line of each record',
  ).argParser((text) => (text === 'auto' ? text : regularExpression(text)));
}

export function field(): Option {
  return new Option('--field <name=value>', 'add a field to each line, for queries (repeatable)').argParser(
    addedField,
  );
}

export function readLevel(): Option {
  return new Option('--consistency <level>', 'read consistency level').choices(CONSISTENCY_LEVELS);
}

export function writeLevel(): Option {
  return new Option('--consistency <level>', 'write consistency level').choices(WRITE_LEVELS);
}
