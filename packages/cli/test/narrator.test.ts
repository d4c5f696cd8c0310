// The progress line fits one terminal row and is erased afterwards.
import { Writable } from 'node:stream';
import { afterEach, expect, it, vi } from 'vitest';
import { Narrator } from '../src/message-printer.js';

afterEach(() => vi.unstubAllEnvs());

/** Captures the output sent to a terminal of the given width. */
function toldOn(columns: number, tell: (narrator: Narrator) => void): string {
  let text = '';
  const out = new Writable({
    write(chunk, _, done) {
      text += chunk;
      done();
    },
  });
  tell(new Narrator(Object.assign(out, { isTTY: true, columns }) as unknown as NodeJS.WriteStream));
  return text;
}

it('narrator: a moving line is cut where the terminal ends (columns=20)', () => {
  vi.stubEnv('TERM', 'xterm');
  expect(toldOn(20, (narrator) => narrator.live('x'.repeat(50)))).toBe(`\r\x1b[K  ${'x'.repeat(17)}`);
});

it('narrator: a dumb terminal is sent lines and nothing else', () => {
  vi.stubEnv('TERM', 'dumb');
  const text = toldOn(20, (narrator) => {
    narrator.live('3 hints wait');
    narrator.say('done');
  });
  expect(text).toBe('  3 hints wait\ndone\n');
});
