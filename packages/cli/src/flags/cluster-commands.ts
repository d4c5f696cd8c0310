/** Lists the commands that operate on a running cluster, in the order of the help. program.ts defines the others. */

import type { Command } from 'commander';
import { addConsumerCommands } from './consumer-flags.js';
import { addEraseCommands } from './erase-flags.js';
import { addInspectCommand } from './inspect-flags.js';
import { addMembershipCommands } from './membership-flags.js';
import { addPartitionCommands } from './partition-flags.js';
import { addReadCommands, addWriteCommands } from './record-flags.js';
import { addRetentionCommands } from './retention-flags.js';
import { addSearchCommands } from './search-flags.js';
import { addStatusAndRepairCommands } from './status-and-repair-flags.js';
import { addTokenCommands } from './token-flags.js';

export function addClusterCommands(program: Command): void {
  program.commandsGroup('Read and write a running cluster:');
  addWriteCommands(program);
  addReadCommands(program);
  addSearchCommands(program);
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
