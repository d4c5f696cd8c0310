/** The client of the bare program for bulk appends. Like Mendlog's, it has a promise and a result for each record. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { Child } from '@mendlog/testing/child';
import type { Run } from '../harness/run.ts';
import {
  AT,
  BATCH_BYTES_MAX,
  BATCH_RECORDS_MAX,
  FRAME_FORMAT,
  frameEndsOf,
  HOST,
  PAGE_BYTES,
} from './bulk-batch.ts';

const FRAME_HEADER_BYTES = 43;

interface Batch {
  readonly bytes: Buffer;
  readonly ends: Uint32Array;
  readonly resolvers: ((result: unknown) => void)[];
  end: number;
}

/** Starts three replicas, and returns a function that appends a value of at most 256 bytes. */
export async function startBulkFloor(run: Run): Promise<(value: Buffer) => Promise<unknown>> {
  const coordinator = await startReplicas(run);
  const sent: Batch[] = [];
  const free: Buffer[] = [];
  let open: Batch | undefined;
  let counter = 0;

  coordinator.on('data', (acknowledgements) => {
    for (const { bytes, resolvers } of sent.splice(0, acknowledgements.length)) {
      for (const resolve of resolvers)
        resolve({ version: `${++counter}-0k3v9x2m7q1ab`, id: counter, acks: 2 });
      free.push(bytes);
    }
  });
  const send = (): void => {
    if (open === undefined) return;
    const length = Math.ceil((AT.frames + open.end) / PAGE_BYTES) * PAGE_BYTES;
    open.bytes.writeUInt32LE(length, AT.length);
    open.bytes.writeUInt32LE(open.resolvers.length, AT.records);
    coordinator.write(open.bytes.subarray(0, length));
    sent.push(open);
    open = undefined;
  };
  const keep = (resolve: (result: unknown) => void) => open?.resolvers.push(resolve);

  return (value) => {
    if (open === undefined) {
      const bytes = free.pop() ?? Buffer.alloc(BATCH_BYTES_MAX);
      open = { bytes, ends: frameEndsOf(bytes, BATCH_RECORDS_MAX), resolvers: [], end: 0 };
      setImmediate(send);
    }
    open.bytes[AT.frames + open.end] = FRAME_FORMAT;
    open.bytes.set(value, AT.frames + open.end + FRAME_HEADER_BYTES);
    open.end += FRAME_HEADER_BYTES + value.length;
    open.ends[open.resolvers.length] = open.end;
    const result = new Promise(keep);
    if (open.resolvers.length === BATCH_RECORDS_MAX) send();
    return result;
  };
}

/** Returns the connection to the coordinator. Losing a replica aborts the run. */
async function startReplicas(run: Run): Promise<Socket> {
  const start = (role: string, port: number): Child => {
    const args = [role, run.folder(), `${port}`];
    // Detached, so that Ctrl-C reaches only the benchmark.
    const child = new Child(fork(join(import.meta.dirname, 'bulk-process.ts'), args, { detached: true }));
    return run
      .own(child)
      .onLost((ending) => run.stopping.abort(new Error(`the bare ${role} exited ${ending}`)));
  };
  const server = run.own(createServer({ noDelay: true }).listen(0, HOST));
  await once(server, 'listening');
  const coordinator = start('coordinator', (server.address() as AddressInfo).port);
  const [port] = await once(coordinator.process, 'message', { signal: run.signal });
  start('peer', port);
  start('peer', port);
  const [socket] = await once(server, 'connection', { signal: run.signal });
  // The exit of the coordinator is reported above.
  return socket.on('error', () => {});
}
