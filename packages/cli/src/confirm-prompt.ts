/** What a person types at a question. */
import { createInterface } from 'node:readline';
import { Interrupted } from './interrupt.js';

export interface Dialogue {
  readonly input: NodeJS.ReadableStream;
  readonly output: NodeJS.WritableStream;
  readonly signal: AbortSignal;
}

/** Undefined after Ctrl-D. Rejects with Interrupted after Ctrl-C, which is a mere key while a terminal asks. */
export async function typedAnswer(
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
    // What comes next stands in a line of its own.
    if (typed === undefined) output.write('\n');
  }
}
