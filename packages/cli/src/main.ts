#!/usr/bin/env node
import { npmFlagsError } from './common/npm-flags.ts';
import { program } from './program.ts';

const kept = npmFlagsError(program, process.env);
if (kept !== undefined) program.error(kept);
const [word] = process.argv.slice(2);
if (word !== undefined && !word.startsWith('-') && !isCommand(word))
  program.error(`unknown command '${word}'`);
await program.parseAsync();

/**
 * Whether a word names a command. The demo is the default command, so without this check a mistyped command would
 * become its argument.
 */
function isCommand(word: string): boolean {
  return word === 'help' || program.commands.some((command) => command.name() === word);
}
