/** Mendlog and its client with their defaults. The leader is the node that is seen to coordinate the appends. */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, createClient } from '@mendlog/client';
import { freePorts } from '@mendlog/node/free-ports';
import { NODE_PROCESS } from '../../cluster/checkout.ts';
import { metricSum, seesItsPeers } from '../../cluster/gauges.ts';
import { HOST } from '../../comparison/system.ts';
import { mendlog as system } from '../../comparison/systems/mendlog.ts';
import type { Contender } from '../contender.ts';

const SAMPLE_MS = 200;
const METRICS_TIMEOUT_MS = 5000;

export const mendlog: Contender = {
  system,
  client: 'one mendlog/client with its defaults',

  async start({ run, folder, processes }) {
    const urls = (await freePorts(3)).map((port) => `http://${HOST}:${port}`);
    const peers = Object.fromEntries(urls.map((url, i) => [`node${i + 1}`, url]));
    for (const [id, url] of Object.entries(peers)) {
      const options = { id, peers, dataDir: join(folder, id), listen: new URL(url).host };
      processes.start(process.execPath, [NODE_PROCESS, JSON.stringify(options)]);
    }
    await processes.until(async () => {
      for (const url of urls)
        if (!(await seesItsPeers(url, run.signal))) throw new Error(`${url} lacks a peer`);
    });
    return urls;
  },

  async leader(urls) {
    const signal = AbortSignal.timeout(METRICS_TIMEOUT_MS);
    const written = () =>
      Promise.all(urls.map((url) => metricSum([url], 'mendlog_records_written_total', signal)));
    const before = await written();
    await delay(SAMPLE_MS);
    const [leader, ...others] = (await written()).flatMap((records, i) => (records === before[i] ? [] : i));
    if (leader === undefined || others.length > 0) throw new Error('there is no single coordinator');
    return leader;
  },

  async connect(nodes, nextValue) {
    const log = createClient({ nodes }).partition('bench', { codec: bytesCodec });
    return () => log.append(nextValue());
  },
};
