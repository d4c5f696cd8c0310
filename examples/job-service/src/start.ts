/** Runs three replicas on this machine. In production, your orchestrator runs replica.ts instead. */
import { fork } from 'node:child_process';
import { join } from 'node:path';

const port = Number(process.env.PORT ?? 3001);
const ids = ['node1', 'node2', 'node3'];
const peers = Object.fromEntries(ids.map((id, i) => [id, `http://127.0.0.1:${port + 3 + i}`]));

for (const [i, id] of ids.entries()) {
  const replica = fork(join(import.meta.dirname, 'replica.ts'), {
    env: {
      CLUSTER_SECRET: 'an example, for this machine only',
      ...process.env,
      PORT: String(port + i),
      NODE_ID: id,
      DATA_DIR: join(process.env.DATA_DIR ?? '.mendlog/job-service', id),
      PEERS: JSON.stringify(peers),
    },
  });
  replica.on('exit', (status) => {
    if (status) process.exitCode = status;
  });
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => replica.kill());
}

console.log(`Once the replicas are up, open http://127.0.0.1:${port}/?job=first, and report progress to another:

  curl -X PUT 127.0.0.1:${port + 1}/jobs/first/events/1 --json '{"text":"started"}'
`);
