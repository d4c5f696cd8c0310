/** Lists the commands that operate on a running cluster, in the order of the help. program.ts defines the others. */

import { addConsumerCommands } from './consumer-flags.ts';
import { addEraseCommands } from './erase-flags.ts';
import { addInspectCommand } from './inspect-flags.ts';
import { addMembershipCommands } from './membership-flags.ts';
import type { MendlogCommand } from './mendlog-command.ts';
import { addPartitionCommands } from './partition-flags.ts';
import { addReadCommands, addWriteCommands } from './record-flags.ts';
import { addRetentionCommands } from './retention-flags.ts';
import { addAlertCommand, addQueryCommand } from './search-flags.ts';
import { addStatusAndRepairCommands } from './status-and-repair-flags.ts';
import { addTokenCommands } from './token-flags.ts';

export function addClusterCommands(program: MendlogCommand): void {
  program.commandsGroup('Read and write a running cluster:');
  addWriteCommands(program);
  addReadCommands(program);
  addQueryCommand(program);
  addAlertCommand(program);
  addInspectCommand(program);
  program.commandsGroup('Operate a running cluster:');
  addPartitionCommands(program);
  addRetentionCommands(program);
  addEraseCommands(program);
  addConsumerCommands(program);
  addTokenCommands(program);
  addStatusAndRepairCommands(program);
  addMembershipCommands(program);
  program.commandsGroup('Other commands:');
}
