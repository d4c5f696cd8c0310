/** A progress bar on stderr, with count, rate and estimated time remaining. */
import { timeInWords } from './format-numbers.ts';
import { MessagePrinter } from './message-printer.ts';

const BAR_CHARACTERS = 20;

export class Progress implements Disposable {
  readonly #what: string;
  readonly #printer: MessagePrinter | undefined;
  readonly #beganMs = performance.now();

  /** `what` names the unit, such as records. Nothing is shown unless stderr is a terminal. */
  constructor(what: string) {
    this.#what = what;
    const isShown = process.stderr.isTTY && process.env.TERM !== 'dumb';
    this.#printer = isShown ? new MessagePrinter(process.stderr) : undefined;
  }

  get isShown(): boolean {
    return this.#printer !== undefined;
  }

  /** Shows a count and its rate. With `share`, the completed fraction from 0 to 1, adds a bar and the time left. */
  show(count: number, share?: number): void {
    if (this.#printer === undefined) return;
    const seconds = (performance.now() - this.#beganMs) / 1000;
    const text = `${count.toLocaleString('en')} ${this.#what}, ${Math.round(count / seconds).toLocaleString('en')}/s`;
    this.#printer.progress(share === undefined ? text : `${barOf(share)} ${text}${timeLeft(share, seconds)}`);
  }

  /** Shows progress that was measured elsewhere. */
  showText(text: string): void {
    this.#printer?.progress(text);
  }

  clear(): void {
    this.#printer?.clear();
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}

function barOf(share: number): string {
  const done = Math.round(Math.min(share, 1) * BAR_CHARACTERS);
  const percent = String(Math.floor(Math.min(share, 1) * 100)).padStart(3);
  return `[${'#'.repeat(done)}${'-'.repeat(BAR_CHARACTERS - done)}] ${percent} %`;
}

function timeLeft(share: number, seconds: number): string {
  if (share <= 0) return '';
  return `, ${timeInWords((seconds / share) * Math.max(0, 1 - share))} left`;
}
