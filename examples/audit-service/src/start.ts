/** Runs three replicas on this machine. In production, your orchestrator runs replica.js instead. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const port = Number(process.env.PORT ?? 3001);
const dataDir = process.env.DATA_DIR ?? '.mendlog/audit-service';
mkdirSync(dataDir, { recursive: true });

function keptSecret(name: string): string {
  const file = join(dataDir, `${name}.secret`);
  if (!existsSync(file)) writeFileSync(file, randomUUID(), { mode: 0o600 });
  return readFileSync(file, 'utf8');
}

const passwords = { ann: keptSecret('ann'), admin: keptSecret('admin') };
const nodes = [0, 1, 2].map((i) => ({ id: `node${i + 1}`, listen: `127.0.0.1:${port + 3 + i}` }));

for (const [i, { id, listen }] of nodes.entries()) {
  const replica = spawn(process.execPath, [fileURLToPath(new URL('replica.ts', import.meta.url))], {
    stdio: 'inherit',
    env: {
      ...process.env,
      HOST: '127.0.0.1',
      PORT: String(port + i),
      PASSWORDS: JSON.stringify(passwords),
      NODE_ID: id,
      NODE_LISTEN: listen,
      DATA_DIR: join(dataDir, id),
      PEERS: JSON.stringify(Object.fromEntries(nodes.map((node) => [node.id, `http://${node.listen}`]))),
      CLUSTER_SECRET: keptSecret('cluster'),
    },
  });
  replica.on('exit', (status, signal) => {
    console.log(`${id} has stopped (${signal ?? `status ${status}`})`);
    if (status) process.exitCode = status;
  });
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => replica.kill());
}

console.log(`Once the replicas are up, record an event and find it on another:

  curl -u ann:${passwords.ann} 127.0.0.1:${port}/events -H 'Idempotency-Key: 1' --json '{"action":"read","target":"invoice 7"}'
  curl -u ann:${passwords.ann} '127.0.0.1:${port + 1}/events?text=invoice'

For the console, open http://127.0.0.1:${port}/login as admin, with the password ${passwords.admin}
`);
