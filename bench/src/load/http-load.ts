/**
 * HTTP load from prepared requests on plain sockets, each with one request in flight. Node.js's HTTP clients would use
 * more CPU than the nodes.
 */
import { connect, type Socket } from 'node:net';

export interface Throughput {
  /** Successful calls per second. */
  readonly perSecond: number;
  readonly failed: number;
}

export interface HttpRequest {
  readonly path: string;
  /** The JSON body of a POST. Without one, the method is GET. */
  readonly body?: object;
}

export interface HttpLoad {
  /** Creates one of the requests, which are prepared beforehand and then sent in turn. */
  readonly request: () => HttpRequest;
  readonly connections: number;
  readonly seconds: number;
}

const PREPARED_REQUESTS = 10_000;
const READ_BUFFER = Buffer.alloc(64 * 1024);
const LAST_CHUNK = '\r\n0\r\n\r\n';

/** Rejects if a connection fails. */
export async function httpLoad(
  url: string,
  { request, connections, seconds }: HttpLoad,
): Promise<Throughput> {
  const { host, hostname, port } = new URL(url);
  const prepared = Array.from({ length: PREPARED_REQUESTS }, () => bytesOf(request(), host));
  const all = Array.from({ length: connections }, () => new LoadConnection(hostname, Number(port)));
  let [sent, succeeded] = [0, 0];
  const send = (connection: LoadConnection): Promise<boolean> =>
    connection.send(prepared[sent++ % prepared.length] as Buffer);
  try {
    // The first requests are not timed, because a busy server accepts only one connection per event-loop iteration.
    await Promise.all(all.map(send));
    const startedMs = performance.now();
    await Promise.all(
      all.map(async (connection) => {
        do if (await send(connection)) succeeded++;
        while (performance.now() < startedMs + 1000 * seconds);
      }),
    );
    const failed = sent - connections - succeeded;
    return { perSecond: (1000 * succeeded) / (performance.now() - startedMs), failed };
  } finally {
    for (const { socket } of all) socket.destroy();
  }
}

class LoadConnection {
  readonly socket: Socket;
  #response = '';
  #resolve: (isSuccess: boolean) => void = () => {};
  #reject: (error: Error) => void = () => {};

  constructor(host: string, port: number) {
    const onread = { buffer: READ_BUFFER, callback: (length: number) => this.#receive(length) };
    this.socket = connect({ host, port, noDelay: true, onread })
      .on('error', (error) => this.#reject(error))
      .on('close', () => this.#reject(new Error(`the server on port ${port} closed a connection`)));
  }

  /** Resolves to whether the response has a success status. */
  send(request: Buffer): Promise<boolean> {
    return new Promise((resolve, reject) => {
      [this.#response, this.#resolve, this.#reject] = ['', resolve, reject];
      this.socket.write(request);
    });
  }

  #receive(length: number): boolean {
    this.#response += READ_BUFFER.toString('latin1', 0, length);
    if (isComplete(this.#response)) this.#resolve(this.#response.startsWith('HTTP/1.1 2'));
    return true;
  }
}

function bytesOf({ path, body }: HttpRequest, host: string): Buffer {
  if (body === undefined) return Buffer.from(`GET ${path} HTTP/1.1\r\nhost: ${host}\r\n\r\n`);
  const text = JSON.stringify(body);
  const headers = `host: ${host}\r\ncontent-type: application/json\r\ncontent-length: ${Buffer.byteLength(text)}`;
  return Buffer.from(`POST ${path} HTTP/1.1\r\n${headers}\r\n\r\n${text}`);
}

function isComplete(response: string): boolean {
  const headEnd = response.indexOf('\r\n\r\n');
  if (headEnd < 0) return false;
  const length = /^content-length: (\d+)/im.exec(response.slice(0, headEnd))?.[1];
  return length === undefined
    ? response.endsWith(LAST_CHUNK)
    : response.length >= headEnd + 4 + Number(length);
}
