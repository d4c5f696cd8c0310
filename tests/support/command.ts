// The `mendlog` command as a process, with what it prints and how it ends.
import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { eventually } from './eventually.ts';

const { INSTALLED_PACKAGE = resolve(import.meta.dirname, '../..') } = process.env;
/** The bundle that users install. It also starts faster than the modules that it is made of. */
export const MAIN = resolve(INSTALLED_PACKAGE, 'dist/cli/main.js');

export interface Ending {
  /** Null where a signal ended the process. */
  readonly status: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Command extends AsyncDisposable {
  readonly pid: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Resolves when the process has ended and all its output is here. */
  readonly ended: Promise<Ending>;
  /** Sends a signal to the process alone. */
  kill(signal: NodeJS.Signals): void;
  /** Sends a signal to the process and all its children, as a terminal does with Ctrl-C. */
  killGroup(signal: NodeJS.Signals): void;
}

export interface CommandOptions {
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
}

/** Starts `mendlog` with these arguments, in a process group of its own. What is left at the end is killed. */
export function mendlog(args: readonly string[], options: CommandOptions = {}): Command {
  return startCommand(process.execPath, [MAIN, ...args], {
    ...options,
    env: { NODE_EXTRA_CA_CERTS: '', STRICT_MENDLOG_TASKS: '1', ...options.env },
  });
}

/** Starts any program in the same way. It sees only the MENDLOG_ variables given here. */
export function startCommand(
  program: string,
  args: readonly string[],
  { env: given, cwd }: CommandOptions = {},
): Command {
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('MENDLOG_'));
  const env = { ...Object.fromEntries(inherited), ...given };
  const child = spawn(program, args, { env, cwd, detached: true });
  const { pid } = child;
  if (pid === undefined) throw new Error(`${program} could not be started`);
  const output = { stdout: '', stderr: '' };
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output.stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    output.stderr += text;
  });
  const ended = new Promise<Ending>((resolve) => {
    child.once('close', (status, signal) => resolve({ status, signal, ...output }));
  });
  const killGroup = (signal: NodeJS.Signals) => {
    try {
      // Windows has no process groups.
      process.kill(process.platform === 'win32' ? pid : -pid, signal);
    } catch {
      // The whole group has ended.
    }
  };
  return {
    pid,
    get stdout() {
      return output.stdout;
    },
    get stderr() {
      return output.stderr;
    },
    ended,
    kill: (signal) => void child.kill(signal),
    killGroup,
    async [Symbol.asyncDispose]() {
      killGroup('SIGKILL');
      await ended;
    },
  };
}

/** Runs `mendlog` to its end. */
export async function runMendlog(args: readonly string[], options: CommandOptions = {}): Promise<Ending> {
  await using command = mendlog(args, options);
  return await command.ended;
}

/** Starts a Bash script in which `mendlog` is the command. The script fails if any part of a pipeline does. */
export function startBash(script: string, options: CommandOptions): Command {
  const begin = `set -euo pipefail; mendlog() { '${process.execPath}' '${MAIN}' "$@"; }`;
  return startCommand('bash', ['-c', `${begin}\n${script}`], options);
}

/** Runs a script to its end, in the shell that `startBash` sets up. */
export async function runBash(script: string, options: CommandOptions): Promise<Ending> {
  await using command = startBash(script, options);
  return await command.ended;
}

/** Waits until a command has printed `text`, by default on either stream. Resolves to the output so far. */
export function untilPrinted(command: Command, text: string, stream?: 'stdout' | 'stderr'): Promise<string> {
  return eventually(
    `process ${command.pid} to print "${text}"`,
    () => (stream === undefined ? command.stdout + command.stderr : command[stream]),
    (output) => output.includes(text),
  );
}
