/** `floor-process.ts FILE [PEER_URL...]`: a bare program that makes the same network hops and flushes as a node. */
import { constants, openSync, write, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { WebSocketServer } from 'ws';
import { dialFloor, FLOOR_CALLS, type FloorCall } from './floor-calls.ts';

const PAGE = Buffer.alloc(4096, 1);
const PAGES = 256;

const [file = '', ...urls] = process.argv.slice(2);
writeFileSync(file, Buffer.alloc(PAGES * PAGE.length), { flush: true });
const [descriptor, writeAt] = [openSync(file, constants.O_WRONLY | constants.O_DSYNC), promisify(write)];
const [second, third] = await Promise.all(urls.map(dialFloor));
let count = 0;

const WORK: Readonly<Record<FloorCall, () => unknown>> = {
  echo() {},
  flush: () => writeAt(descriptor, PAGE, 0, PAGE.length, PAGE.length * (count++ % PAGES)),
  get: () => second?.('echo'),
  async repair() {
    await second?.('echo');
    void second?.('flush');
    await third?.('echo');
  },
  append() {
    const all = [second?.('flush'), third?.('flush'), WORK.flush()];
    return Promise.race(all.map((one, i) => Promise.all([one, all.at(i - 1)])));
  },
};

const server = createServer((request, response) => {
  let body = '';
  request.on('data', (chunk) => {
    body += chunk;
  });
  request.on('end', () => {
    const text = JSON.stringify({ partitionId: JSON.parse(body).partitionId, id: ++count });
    response.writeHead(201, { 'content-type': 'application/json', 'content-length': text.length }).end(text);
  });
});
new WebSocketServer({ server }).on('connection', (socket) => {
  // Responses keep the order of their requests.
  let last = Promise.resolve();
  socket.on('message', (message: Buffer) => {
    const work = WORK[FLOOR_CALLS[message.readUInt8()] ?? 'echo']();
    last = Promise.all([last, work]).then(() => socket.send(message));
  });
});
server.listen(0, '127.0.0.1', () =>
  process.send?.(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
);
process.on('disconnect', () => process.exit());
