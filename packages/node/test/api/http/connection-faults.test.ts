// A node logs each connection that it closes for a fault, with the reason and the address, and keeps serving other
// clients.
import { createNode, type MendlogNode } from '@mendlog/node';
import { soon } from '@mendlog/test-support/eventually';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { Connection } from '@mendlog/transport/connection';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Neighbour } from '../../support/neighbour.ts';
import { sendRaw } from '../../support/raw-http.ts';

const folder = temporaryFolder();
const reasons: unknown[] = [];
const { log, warnings: complaints } = recordingLog();
let node: MendlogNode;
let neighbour: Neighbour;

beforeAll(async () => {
  node = await createNode({
    id: 'n1',
    dataDir: folder.path,
    listen: '127.0.0.1:0',
    replicationFactor: 1,
    httpTimeouts: { headersMs: 200, requestMs: 60_000 },
    log: {
      debug() {},
      info() {},
      warn(message, facts) {
        if (message === 'a connection was ended') reasons.push(facts);
      },
    },
  });
  neighbour = new Neighbour(node.url);
});

afterAll(async () => {
  const failures = await neighbour.stop();
  await node.close();
  folder[Symbol.dispose]();
  expect(failures).toEqual([]);
});

async function expectLogged(reason: string): Promise<void> {
  const seen = await soon(
    `a log line that says ${reason}`,
    () => reasons.splice(0),
    ({ length }) => length > 0,
  );
  expect(seen).toContainEqual({ reason, address: '127.0.0.1' });
}

test.each([
  ['handshake-timeout', 'nothing at all', ''],
  ['handshake-timeout', 'half a request', 'GET /trpc/binary HTTP/1.1\r\nupgrade: web'],
  ['garbage', 'not HTTP', 'hello\r\n\r\n'],
])('connection faults: %s is reported (%s)', async (reason, _, bytes) => {
  await sendRaw(node.url, bytes);
  await expectLogged(reason);
  await neighbour.continues();
});

test('connection faults: an invalid token is reported as wrong-secret', async () => {
  const connection = new Connection({ url: node.url, token: 'wrong' });
  await soon(
    'the refusal',
    () => connection.refusal?.code,
    (code) => code === 'UNAUTHORIZED',
  );
  connection.close();
  await expectLogged('wrong-secret');
  await neighbour.continues();
});

test('connection faults: a peer with a different secret is reported once as wrong-secret', async () => {
  await using other = temporaryNode();
  await soon(
    'the complaint of the peer',
    () => complaints.length,
    (count) => count > 0,
  );
  await other.node;
  const before = reasons.length;
  await soon(
    'two more rejections',
    () => reasons.length,
    (count) => count >= before + 2,
  );
  expect(new Set(complaints)).toEqual(new Set(['a peer rejected this node: their cluster secrets differ']));
  expect(complaints).toHaveLength(1);
  await expectLogged('wrong-secret');
  await neighbour.continues();
});

function temporaryNode() {
  const otherFolder = temporaryFolder();
  const starting = createNode({
    id: 'n2',
    dataDir: otherFolder.path,
    listen: '127.0.0.1:0',
    peers: { n1: node.url },
    secret: 'quite another secret',
    log,
  });
  return {
    node: starting,
    async [Symbol.asyncDispose]() {
      await (await starting).close();
      otherFolder[Symbol.dispose]();
    },
  };
}
