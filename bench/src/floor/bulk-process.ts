/**
 * `bulk-process.ts coordinator|peer FOLDER PORT`: a replica of the bare program for bulk appends. For each batch, the
 * coordinator asks one peer for its counter, assigns versions, and responds once two of three replicas have flushed.
 * There are no retries or timeouts.
 *
 * The receiver of batches dials their sender at PORT, because only a dialled socket can read into a given buffer.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { AT, BATCH_BYTES_MAX, FRAME_FORMAT, frameEndsOf, HOST, PAGE_BYTES } from './bulk-batch.ts';
import { type BatchHandler, openBulkStore } from './bulk-store.ts';

/** The batches by which the third replica may lag. */
const LAG_MAX = 4;
const [FLUSHED, COUNTER] = [Buffer.of(1), Buffer.of(2)];

const [role, folder = '', port] = process.argv.slice(2);
const store = openBulkStore(folder);
process.on('disconnect', () => process.exit());
await (role === 'coordinator' ? coordinate() : replicate());

function receive(onBatch: BatchHandler): Socket {
  const free: Buffer[] = [];
  const take = (): Buffer => free.pop() ?? Buffer.alloc(BATCH_BYTES_MAX);
  let [slot, filled] = [take(), 0];
  const wanted = (): number => (filled < PAGE_BYTES ? PAGE_BYTES : slot.readUInt32LE(AT.length));
  const callback = (bytes: number): boolean => {
    filled += bytes;
    if (filled < wanted()) return true;
    const [full, length] = [slot, filled];
    [slot, filled] = [take(), 0];
    void onBatch(full.subarray(0, length), () => free.push(full));
    return true;
  };
  const onread = { buffer: () => slot.subarray(filled, wanted()), callback };
  return connect({ host: HOST, port: Number(port), noDelay: true, onread }).on('error', () => process.exit());
}

async function replicate(): Promise<void> {
  const coordinator = receive(async (batch, release) => {
    const isRound = batch.length === PAGE_BYTES;
    if (isRound) release();
    else await store(batch, release);
    coordinator.write(isRound ? COUNTER : FLUSHED);
  });
  await once(coordinator, 'connect');
}

/** Reports its port to the parent, and dials the client once both peers have connected. */
async function coordinate(): Promise<void> {
  const peers: Socket[] = [];
  const rounds: (() => void)[] = [];
  const flushedBatches = [0, 0, 0];
  const round = Buffer.alloc(PAGE_BYTES);
  round.writeUInt32LE(PAGE_BYTES, AT.length);
  let [acknowledged, counter] = [0, 0];

  const onFlushed = (replica: number): void => {
    flushedBatches[replica] = (flushedBatches[replica] ?? 0) + 1;
    const [slowest = 0, second = 0] = flushedBatches.toSorted((a, b) => a - b);
    for (; acknowledged < Math.min(second, slowest + LAG_MAX); acknowledged++) client.write(FLUSHED);
  };
  const server = createServer({ noDelay: true }, (peer) => {
    const replica = peers.push(peer);
    peer.on('error', () => process.exit());
    peer.on('data', (responses: Buffer) => {
      for (const response of responses)
        if (response === FLUSHED[0]) onFlushed(replica);
        else rounds.shift()?.();
    });
  });
  server.listen(0, HOST, () => process.send?.((server.address() as AddressInfo).port));
  while (peers.length < 2) await once(server, 'connection');

  const client = receive(async (batch, release) => {
    await new Promise<void>((resolve) => {
      rounds.push(resolve);
      peers[0]?.write(round);
    });
    const [frames, timeMs] = [new DataView(batch.buffer, batch.byteOffset + AT.frames), Date.now()];
    let start = 0;
    for (const end of frameEndsOf(batch)) {
      if (frames.getUint8(start) !== FRAME_FORMAT) throw new Error('unknown frame format');
      frames.setUint32(start + 6, ++counter);
      frames.setFloat64(start + 10, process.pid);
      frames.setFloat64(start + 18, timeMs);
      start = end;
    }
    let users = peers.length + 1;
    const done = (): void => {
      if (--users === 0) release();
    };
    for (const peer of peers) peer.write(batch, done);
    await store(batch, done);
    onFlushed(0);
  });
}
