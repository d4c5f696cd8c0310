/** Watches and stops a child process of a test, a benchmark or a chaos run. */
import type { ChildProcess } from 'node:child_process';

const OUTPUT_CHARS_MAX = 4000;

export class Child implements AsyncDisposable {
  readonly process: ChildProcess;
  /** Resolves when the process has exited, or could not be started. */
  readonly exited: Promise<void>;
  /** Whether `stop()` was called, so that an exit is expected. */
  isStopped = false;
  /** The end of what the process has written to its piped stdout and stderr. */
  output = '';

  /** Takes the result of `spawn()` or `fork()`, before the process can emit an event. */
  constructor(process: ChildProcess) {
    this.process = process;
    const keep = (text: unknown): void => {
      this.output = `${this.output}${text}`.slice(-OUTPUT_CHARS_MAX);
    };
    for (const stream of [process.stdout, process.stderr]) stream?.on('data', keep);
    this.exited = new Promise((resolve) => {
      process.once('error', (error) => resolve(keep(error))).once('exit', () => resolve());
    });
  }

  /** Reports an exit that `stop()` did not cause, with the exit status and the last output. */
  onLost(report: (ending: string) => void): this {
    void this.exited.then(() => {
      const { signalCode, exitCode } = this.process;
      if (!this.isStopped) report(`(${signalCode ?? `status ${exitCode}`}) ${this.output}`.trim());
    });
    return this;
  }

  /** Resolves to the next IPC message, or to undefined if the process exits first. */
  nextMessage<Message>(): Promise<Message | undefined> {
    return new Promise((resolve) => {
      this.process.once('message', resolve);
      void this.exited.then(() => resolve(undefined));
    });
  }

  /** Signals the process and waits for it to exit. The default, SIGKILL, allows no clean shutdown or flush. */
  stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.isStopped = true;
    this.process.kill(signal);
    return this.exited;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
