// The lock on a data directory, with real processes: it has one owner at a time, regardless of process IDs and of how
// the owner ends.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { frame } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { openStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';

const OWNER = fileURLToPath(new URL('../support/store-owner.mjs', import.meta.url));
const SECRET = 'a secret for tests only';
const LOCKED = expect.objectContaining({ code: 'DATA_DIR_LOCKED' });

interface OtherProcess extends AsyncDisposable {
  readonly pid: number | undefined;
  readonly said: string;
  kill(): Promise<void>;
}

async function openInOtherProcess(dataDir: string): Promise<OtherProcess> {
  const child = spawn(process.execPath, [OWNER, dataDir, SECRET], { stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  const [said] = await once(createInterface(child.stdout), 'line');
  const kill = async () => {
    child.kill('SIGKILL');
    await exited;
  };
  return { pid: child.pid, said, kill, [Symbol.asyncDispose]: kill };
}

test('data directory: a second process is refused while the first holds it', async () => {
  using folder = temporaryFolder();
  const store = openStore(folder.path);
  {
    await using other = await openInOtherProcess(folder.path);
    expect(other.said).toBe('DATA_DIR_LOCKED');
  }
  expect(() => openStore(folder.path)).toThrow(LOCKED);
  await store.close();
  const again = openStore(folder.path);
  await again.close();
});

test('data directory: opening fails with an error naming the lock owner, and succeeds once the owner is killed', async () => {
  using folder = temporaryFolder();
  await using other = await openInOtherProcess(folder.path);
  expect(other.said).toBe('open');
  const { pid } = other;
  const host = hostname();
  expect(() => openStore(folder.path)).toThrow(
    expect.objectContaining({
      code: 'DATA_DIR_LOCKED',
      message: `the data directory ${folder.path} is in use by process ${pid} on ${host} (node n1 at http://web-1:8081); stop it first`,
      details: { pid, host, node: 'n1', address: 'http://web-1:8081' },
    }),
  );
  await other.kill();
  expect(existsSync(join(folder.path, 'LOCK'))).toBe(true);
  const store = openStore(folder.path);
  expect(store.read('orders', { counter: 1 }).map((bytes) => Buffer.from(bytes))).toEqual([
    Buffer.from(frame(1, 'theirs')),
  ]);
  await store.close();
});

test('data directory: when several processes find a stale lock at once, exactly one acquires it (processes=6)', async () => {
  using folder = temporaryFolder();
  await (await openInOtherProcess(folder.path)).kill();
  const others = await Promise.all(Array.from({ length: 6 }, () => openInOtherProcess(folder.path)));
  try {
    expect(others.map(({ said }) => said).sort()).toEqual([...Array(5).fill('DATA_DIR_LOCKED'), 'open']);
  } finally {
    await Promise.all(others.map((other) => other.kill()));
  }
});

test('data directory: a worker thread terminated while writing releases the lock for the next worker (workers=3)', async () => {
  using folder = temporaryFolder();
  for (let nth = 1; nth <= 3; nth++) {
    const worker = new Worker(OWNER, { argv: [folder.path, SECRET], stdout: true });
    const [said] = await once(createInterface(worker.stdout), 'line');
    expect(said).toBe('open');
    expect(() => openStore(folder.path)).toThrow(LOCKED);
    await worker.terminate();
  }
  const store = openStore(folder.path);
  expect(store.head('orders')).toBeGreaterThanOrEqual(3);
  expect((await store.verify()).findings).toEqual([]);
  await store.close();
});

test('data directory: a held lock is respected regardless of the recorded PID, as with an owner in another container', async () => {
  using folder = temporaryFolder();
  await using other = await openInOtherProcess(folder.path);
  expect(other.said).toBe('open');
  for (const text of ['99999999 1 {"host":"web-2","node":"n1"}\n', `${process.pid} 1\n`, '']) {
    writeFileSync(join(folder.path, 'LOCK'), text);
    expect(() => openStore(folder.path)).toThrow(LOCKED);
  }
});

test('data directory: a stale lock is taken over even if its PID is in use, as after a reboot', async () => {
  using folder = temporaryFolder();
  for (const pid of [process.ppid, process.pid]) {
    writeFileSync(join(folder.path, 'LOCK'), `${pid} 1 {"host":"web-1","node":"n1"}\n`);
    await openStore(folder.path).close();
  }
});

test.each(['', 'nonsense', '-1 5', '0 0', '99999999999 1'])(
  'data directory: a lock that names no process is taken over ("%s")',
  async (text) => {
    using folder = temporaryFolder();
    writeFileSync(join(folder.path, 'LOCK'), text);
    const store = openStore(folder.path);
    await store.close();
  },
);
