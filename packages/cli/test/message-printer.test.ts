// The progress line fits one terminal row and is erased afterwards.
import { Writable } from 'node:stream';
import { afterEach, expect, it, vi } from 'vitest';
import { MessagePrinter } from '../src/terminal/message-printer.ts';

afterEach(() => vi.unstubAllEnvs());

/** Captures the output sent to a terminal of the given width. */
function toldOn(columns: number, tell: (printer: MessagePrinter) => void): string {
  let text = '';
  const out = new Writable({
    write(chunk, _, done) {
      text += chunk;
      done();
    },
  });
  tell(new MessagePrinter(Object.assign(out, { isTTY: true, columns }) as unknown as NodeJS.WriteStream));
  return text;
}

it('message printer: the progress line is truncated to the terminal width (columns=20)', () => {
  vi.stubEnv('TERM', 'xterm');
  expect(toldOn(20, (printer) => printer.live('x'.repeat(50)))).toBe(`\r\x1b[K  ${'x'.repeat(17)}`);
});

it('message printer: a dumb terminal gets plain lines without control sequences', () => {
  vi.stubEnv('TERM', 'dumb');
  const text = toldOn(20, (printer) => {
    printer.live('3 hints wait');
    printer.say('done');
  });
  expect(text).toBe('  3 hints wait\ndone\n');
});
