/** HTTP load from wrk (Debian: apt-get install wrk). A Node.js client would use more CPU than the nodes. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

export interface WrkOptions {
  /** The Lua script that builds the requests. */
  readonly script: string;
  readonly connections: number;
  readonly seconds: number;
}

export interface Throughput {
  /** Successful calls per second. */
  readonly perSecond: number;
  readonly failed: number;
}

export async function wrk(url: string, { script, connections, seconds }: WrkOptions): Promise<Throughput> {
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-wrk-'));
  try {
    const file = join(folder, 'requests.lua');
    writeFileSync(file, script);
    const args = ['-t1', `-c${connections}`, `-d${Math.ceil(seconds)}s`, '-s', file, url];
    const { stdout } = await promisify(execFile)('wrk', args);
    const sumOf = (pattern: RegExp) =>
      (pattern.exec(stdout) ?? []).slice(1).reduce((sum, one) => sum + Number(one), 0);
    const refused = sumOf(/Non-2xx or 3xx responses: (\d+)/);
    const broken = sumOf(/Socket errors: connect (\d+), read (\d+), write (\d+)/);
    const share = 1 - refused / Math.max(1, sumOf(/(\d+) requests in/));
    return { perSecond: share * sumOf(/Requests\/sec:\s*([\d.]+)/), failed: refused + broken };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export function postScript(body: object): string {
  return `wrk.method = "POST"
wrk.headers["content-type"] = "application/json"
wrk.body = [[${JSON.stringify(body)}]]
`;
}

/** A script that appends a random number from 1 to `max` to the path of each request. */
export function numberedScript(max: number): string {
  return `math.randomseed(os.time())
request = function() return wrk.format(nil, wrk.path .. math.random(${max})) end\n`;
}
