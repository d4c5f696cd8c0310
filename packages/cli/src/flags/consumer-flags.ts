/** Defines `mendlog consumers`. */

import { InvalidArgumentError, Option } from 'commander';
import type { MendlogCommand } from './mendlog-command.ts';
import { clusterAction, clusterCommand, exec, partitionCommand } from './shared-flags.ts';
import { pastTimeMs } from './value-parsers.ts';

export function addConsumerCommands(program: MendlogCommand): void {
  const consumers = program.command('consumers').description('list, reset, restrict and remove consumers');
  const commands = async () => await import('../operating/consumers.ts');
  const consumerCommand = (name: string): MendlogCommand =>
    partitionCommand(consumers, name).argument('<consumer>', 'name of the consumer');

  clusterCommand(consumers, 'list', { isDefault: true })
    .argument('[partition]', 'name of a partition (default: all partitions)')
    .description('list all consumers, or those of a partition, with their lag (default)')
    .examples('mendlog consumers')
    .action(clusterAction(async () => (await commands()).runList));

  consumerCommand('reset')
    .description('move a consumer to the start, the end or a time')
    .addOption(
      new Option('--to <place>', 'where it continues: start, end (or now), a time, or an age such as 2h')
        .argParser(consumerPlace)
        .makeOptionMandatory(),
    )
    .option('--create', 'create the consumer if it does not exist')
    .examples(
      'mendlog consumers reset logs billing --to end --create',
      'mendlog consumers reset logs billing --to 2h',
    )
    .action(clusterAction(async () => (await commands()).runReset));

  consumerCommand('restrict')
    .argument('<tokens...>', 'ids or names of the tokens')
    .description('let only these tokens (IDs or names), and the cluster secret, run a consumer')
    .examples('mendlog consumers restrict logs billing 3f9a1c0b7d2e')
    .action((partition, name, tokens, options) =>
      exec(async (signal) =>
        (await commands()).runRestrict([partition, name], { ...options, tokens }, signal),
      ),
    );

  consumerCommand('unrestrict')
    .description('let a consumer belong to the next token that runs it')
    .examples('mendlog consumers unrestrict logs billing')
    .action((partition, name, options) =>
      exec(async (signal) =>
        (await commands()).runRestrict([partition, name], { ...options, tokens: null }, signal),
      ),
    );

  consumerCommand('remove')
    .description('forget a consumer that is not active')
    .examples('mendlog consumers remove logs billing')
    .action(clusterAction(async () => (await commands()).runRemove));
}

function consumerPlace(text: string): 'start' | 'end' | Date {
  if (text === 'start' || text === 'end') return text;
  if (text === 'now') return 'end';
  if (/^[a-z]+$/i.test(text))
    throw new InvalidArgumentError('expected start, end, now, a time, or an age such as 2h');
  return new Date(pastTimeMs(text));
}
