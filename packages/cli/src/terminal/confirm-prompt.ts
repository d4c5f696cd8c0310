/** Reads the reply to an interactive prompt. */

import { createInterface } from 'node:readline';
import { MendlogError } from '@mendlog/core';
import { Interrupted } from '../common/signals.ts';

export interface Dialogue {
  readonly input: NodeJS.ReadableStream;
  readonly output: NodeJS.WritableStream;
  readonly signal: AbortSignal;
}

/**
 * Prompts for a line and returns it, or undefined on Ctrl-D. Rejects with Interrupted on Ctrl-C, which raises no signal
 * at a prompt.
 */
export async function promptForLine(
  question: string,
  { input, output, signal }: Dialogue,
): Promise<string | undefined> {
  const terminal = createInterface({ input, output, signal, prompt: question });
  let typed: string | undefined;
  try {
    typed = await new Promise<string | undefined>((resolve, reject) => {
      terminal.on('line', resolve);
      terminal.on('close', () => resolve(undefined));
      terminal.on('SIGINT', () => reject(new Interrupted('SIGINT')));
      terminal.prompt();
    });
    return typed;
  } finally {
    terminal.close();
    // Start further output on a new line.
    if (typed === undefined) output.write('\n');
  }
}

/** Asks a question, and returns whether the reply is y or yes. Rejects with Interrupted on Ctrl-C. */
export async function answersYes(question: string, dialogue: Dialogue): Promise<boolean> {
  return /^y(es)?$/i.test((await promptForLine(question, dialogue))?.trim() ?? '');
}

/** Asks for confirmation at the terminal. Rejects with BAD_REQUEST if the user declines, or if there is no terminal. */
export async function expectConfirmation(
  question: string,
  signal: AbortSignal,
  { allowsPipedStderr = false } = {},
): Promise<void> {
  const { stdin: input, stderr: output } = process;
  if (!input.isTTY || !(output.isTTY || allowsPipedStderr))
    throw new MendlogError('BAD_REQUEST', 'nothing was changed: pass --yes to confirm');
  if (!(await answersYes(question, { input, output, signal })))
    throw new MendlogError('BAD_REQUEST', 'nothing was changed');
}
