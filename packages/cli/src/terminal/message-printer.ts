/** Prints messages, to stdout by default, with an in-place progress line on a terminal. */

export class MessagePrinter {
  readonly #out: NodeJS.WriteStream;
  readonly #isTerminal: boolean;
  #lastShownMs = 0;

  constructor(out: NodeJS.WriteStream = process.stdout) {
    this.#out = out;
    // A dumb terminal, such as an editor's, prints cursor movements literally.
    this.#isTerminal = out.isTTY && process.env.TERM !== 'dumb';
  }

  /** Prints a permanent line. */
  say(text: string): void {
    this.clear();
    this.#out.write(`${text}\n`);
  }

  /** Shows throttled progress. Without a terminal, prints one line every two seconds. */
  progress(text: string): void {
    const nowMs = performance.now();
    if (nowMs - this.#lastShownMs < (this.#isTerminal ? 100 : 2000)) return;
    this.#lastShownMs = nowMs;
    this.live(text);
  }

  /** Shows unthrottled progress: in place on a terminal, otherwise one line per call. */
  live(text: string): void {
    this.#out.write(this.#isTerminal ? `\r\x1b[K${this.#cut(`  ${text}`)}` : `  ${text}\n`);
  }

  /** Erases the progress line. */
  clear(): void {
    if (this.#isTerminal) this.#out.write('\r\x1b[K');
    this.#lastShownMs = performance.now();
  }

  /** Truncates to the terminal width, because a wrapped line could not be erased. */
  #cut(line: string): string {
    const width = (this.#out.columns || Number.POSITIVE_INFINITY) - 1;
    return line.length <= width ? line : line.slice(0, Math.max(width, 0));
  }
}
