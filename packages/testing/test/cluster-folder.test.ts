// The test cluster's data directory is deleted, whether the cluster was closed or its process exited first.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { ClusterFolder, removeAbandoned } from '../src/cluster-folder.ts';

const BUILT = new URL('../src/cluster-folder.ts', import.meta.url).href;

/** A process that makes a folder, says where, and then does `next`. */
async function pathMadeBy(next: string): Promise<string> {
  const script = `const { ClusterFolder } = await import('${BUILT}');
    process.stdout.write(ClusterFolder.make().path, () => { ${next} });`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let said = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    said += text;
  });
  await once(child, 'close');
  expect(said).toContain('mendlog-cluster-');
  return said;
}

describe('cluster folder', () => {
  test('cluster folder: deleted by remove() and on process exit', async () => {
    const folder = ClusterFolder.make();
    expect(existsSync(folder.path)).toBe(true);
    folder.remove();
    expect(existsSync(folder.path)).toBe(false);
    expect(existsSync(await pathMadeBy('process.exit(1)'))).toBe(false);
  });

  test('cluster folder: folders left by killed processes are cleaned up, and folders in use are kept', async () => {
    const inUse = ClusterFolder.make();
    const left = await pathMadeBy("process.kill(process.pid, 'SIGKILL')");
    removeAbandoned();
    expect(existsSync(left)).toBe(false);
    expect(existsSync(inUse.path)).toBe(true);
    inUse.remove();
  });
});
