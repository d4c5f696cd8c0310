// A node that starts while its predecessor still has its data directory or port.
import { createServer } from 'node:net';
import { createNode } from '@mendlog/node';
import { eventually } from '@mendlog/test-support/eventually';
import { listenLocally } from '@mendlog/test-support/listen';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

async function holdDirectory(dataDir: string) {
  const node = await createNode({ dataDir });
  return { listen: new URL(node.url).host, [Symbol.asyncDispose]: node.close };
}

async function holdPort() {
  const server = createServer();
  const listen = new URL(await listenLocally(server)).host;
  return { listen, [Symbol.asyncDispose]: async () => void server.close() };
}

test.each([
  { held: 'directory', hold: holdDirectory, code: 'DATA_DIR_LOCKED', worker: false },
  { held: 'directory', hold: holdDirectory, code: 'DATA_DIR_LOCKED', worker: true },
  { held: 'port', hold: holdPort, code: 'BAD_CONFIG', worker: false },
])(
  'startup: a node waits for its $held only for startup.waitMs (worker=$worker)',
  async ({ hold, code, worker }) => {
    using folder = temporaryFolder();
    await using holder = await hold(folder.path);
    const { log, infos } = recordingLog();
    const options = { dataDir: folder.path, listen: holder.listen, log, worker };
    const isWaiting = () => infos.includes('waiting for the data directory and port');
    await expect(createNode(options)).rejects.toMatchObject({ code });
    expect(isWaiting()).toBe(false);
    await expect(createNode({ ...options, startup: { waitMs: 150 } })).rejects.toMatchObject({ code });

    infos.length = 0;
    const starting = createNode({ ...options, startup: { waitMs: 60_000 } });
    await eventually('the wait', isWaiting);
    await holder[Symbol.asyncDispose]();
    await using node = await starting;
    expect(await node.health()).toMatchObject({ isReady: true });
  },
);
