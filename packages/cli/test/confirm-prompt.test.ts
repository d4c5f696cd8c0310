// Key handling at an interactive prompt.
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { Interrupted } from '../src/common/signals.ts';
import { promptForLine } from '../src/terminal/confirm-prompt.ts';

function answerTo(keys: string, signal = new AbortController().signal): Promise<string | undefined> {
  const input = new PassThrough();
  const answer = promptForLine('Sure? ', {
    input,
    output: Object.assign(new PassThrough(), { isTTY: true }),
    signal,
  });
  input.write(keys);
  return answer;
}

test('prompt: returns the typed line, returns nothing on Ctrl-D, and aborts the command on Ctrl-C', async () => {
  expect(await answerTo('logs\r')).toBe('logs');
  expect(await answerTo('\u0004')).toBeUndefined();
  const interrupted = await answerTo('lo\u0003').catch((thrown: unknown) => thrown);
  expect(interrupted).toBeInstanceOf(Interrupted);
  expect(interrupted).toMatchObject({ exitStatus: 130 });
  expect(await answerTo('', AbortSignal.abort())).toBeUndefined();
});
