/** Options and helpers shared by the commands that operate on a running cluster. */
import { CONSISTENCY_LEVELS, WRITE_LEVELS } from '@mendlog/core/quorum';
import { type Command, Help, Option } from 'commander';
import { exitStatusOf } from '../common/exit-status.ts';
import { type CommandRun, lazyAction, run } from '../common/run-command.ts';
import { namingTokenSource } from '../connection/token-variable.ts';
import { addedField, listed, regularExpression } from './value-parsers.ts';

export const SECRET_FILE = [
  '--secret-file <file>',
  'cluster secret file (default: read MENDLOG_CLUSTER_SECRET)',
] as const;
export const CONFIG = [
  '--config <file>',
  'configuration file (default: mendlog.json, if it exists)',
] as const;

export function clusterCommand(program: Command, name: string, how: { isDefault?: boolean } = {}): Command {
  const command = how.isDefault ? defaultCommand(program, name) : program.command(name);
  return withCluster(command).option('--json', 'print one JSON object per line');
}

/** Adds a cluster command whose first argument is the name of a partition. */
export function partitionCommand(program: Command, name: string): Command {
  return clusterCommand(program, name).argument('<partition>', 'name of the partition');
}

/** Adds the command that a group runs if none is named. The group then accepts its options, so its help lists them. */
export function defaultCommand(group: Command, name: string): Command {
  const added = group.command(name, { isDefault: true });
  // The group's other commands inherit this configuration.
  group.configureHelp({
    visibleOptions: (command) => new Help().visibleOptions(command === group ? added : command),
  });
  return added;
}

/** Adds the options that find a running cluster. */
export function withCluster(command: Command): Command {
  return command
    .option(
      '--cluster <url>',
      'node or gateway URLs (default: MENDLOG_CLUSTER, then the peers setting, then the local cluster)',
      listed,
    )
    .option(...SECRET_FILE)
    .option(...CONFIG);
}

/** Formats the examples of a help page. A test runs every one of them. */
export function examples(...lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  ${line}`).join('\n')}`;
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
