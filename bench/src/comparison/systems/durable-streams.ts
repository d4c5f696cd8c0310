/** The reference server of Durable Streams, on files: one process and one copy. An address is the URL of a stream. */
import { fileURLToPath } from 'node:url';
import { freePorts } from '@mendlog/node/free-ports';
import { pinned } from '../kits.ts';
import { HOST, partitionNames, type System } from '../system.ts';

const SERVER_PROCESS = fileURLToPath(new URL('../durable-streams-process.ts', import.meta.url));

export const durableStreams: System = {
  id: 'durable-streams',
  name: 'Durable Streams',
  version: pinned('npm/package.json', '@durable-streams/server'),
  kits: ['npm', 'go'],
  partitions: 64,
  warmUpSeconds: 20,
  clients: [{ name: 'net/http', language: 'Go', accessPath: 'http' }],

  async start({ folder, partitions, processes }) {
    const [port] = await freePorts(1);
    processes.start(process.execPath, [
      SERVER_PROCESS,
      JSON.stringify({ host: HOST, port, dataDir: folder }),
    ]);
    const urls = partitionNames(partitions).map((name) => `http://${HOST}:${port}/${name}`);
    for (const url of urls)
      await processes.until(async () => {
        const response = await fetch(url, {
          method: 'PUT',
          headers: { 'content-type': 'application/octet-stream' },
        });
        if (!response.ok) throw new Error(await response.text());
      });
    return urls;
  },
};
