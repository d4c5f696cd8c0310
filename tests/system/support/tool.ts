// Tools that are not npm packages. scripts/install-tools.sh installs them, and the shards put them on the PATH.
import { spawn } from 'node:child_process';

export interface ToolEnding {
  readonly status: number | null;
  readonly output: string;
}

/** Runs a tool to completion. Rejects if it is not installed. */
export async function runTool(
  name: string,
  args: readonly string[],
  options: { cwd: string; env?: NodeJS.ProcessEnv },
): Promise<ToolEnding> {
  const child = spawn(name, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  return await new Promise((resolve, reject) => {
    child.once('error', (cause) =>
      reject(
        new Error(`${name} is missing: scripts/install-tools.sh installs it, and npm run test:all finds it`, {
          cause,
        }),
      ),
    );
    child.once('close', (status) => resolve({ status, output }));
  });
}
