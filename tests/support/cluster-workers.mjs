// Starts a node or gateway in each worker of node:cluster, one at a time, and prints their URLs or errors.
// The argument is a JSON list with the options of each.
import cluster from 'node:cluster';
import { once } from 'node:events';

const workers = JSON.parse(process.argv[2]);
if (cluster.isWorker) {
  const { createGateway, createNode } = await import('@mendlog/node');
  const options = workers[cluster.worker.id - 1];
  const starting = options.nodes === undefined ? createNode(options) : createGateway(options);
  process.send(
    await starting.then(
      ({ url, urls }) => url ?? urls[0],
      ({ code, message }) => `${code}: ${message}`,
    ),
  );
} else {
  const results = [];
  for (const _ of workers) results.push(...(await once(cluster.fork(), 'message')).slice(0, 1));
  console.log(JSON.stringify(results));
  for (const worker of Object.values(cluster.workers)) worker.process.kill('SIGKILL');
}
