/** The UDP, TCP and TLS listeners, which put the messages that they receive into a queue. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer, isIPv6, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { createServer as createTlsServer, type TLSSocket } from 'node:tls';
import { codeOf, MendlogError, messageOf } from '@mendlog/core';
import { warn } from '../../terminal/standard-error.ts';
import { warnRarely } from '../messages.ts';
import { SyslogFramer, withoutTrailer } from './framing.ts';
import { followCertificates, type ListenAddress, urlOf } from './listen-options.ts';
import type { MessageQueue } from './message-queue.ts';

export interface Listener {
  readonly port: number;
  /** Returns the number of connections that were closed unread, because there were too many. */
  refused(): number;
  /**
   * Closes the listener, after reading for a bounded time what has already been sent. Resolves to false if some of it
   * stayed unread.
   */
  close(): Promise<boolean>;
}

const CONNECTIONS_MAX = 512;
const RECEIVE_BUFFER_BYTES = 4 * 1024 * 1024;
const KEEP_ALIVE_MS = 60_000;
/** How long a message waits for the bytes that would show how it is framed. */
const SETTLE_MS = 1000;
const QUIET_MS = 100;
const CLOSE_MS_MAX = 4000;
const TLS_HANDSHAKE = '1603';

export async function listen(address: ListenAddress, queue: MessageQueue): Promise<Listener> {
  try {
    return await (address.protocol === 'udp' ? listenForDatagrams : listenForStreams)(address, queue);
  } catch (cause) {
    throw new MendlogError('BAD_CONFIG', `cannot listen on ${urlOf(address)}: ${messageOf(cause)}`, {
      cause,
    });
  }
}

async function listenForDatagrams({ host, port }: ListenAddress, queue: MessageQueue): Promise<Listener> {
  let datagrams = 0;
  const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4', (datagram) => {
    datagrams++;
    queue.addOrDrop(withoutTrailer(datagram));
  });
  await once(socket.bind(port, host), 'listening');
  socket.on('error', (cause) => warnRarely(`cannot receive a datagram: ${cause.message}`));
  try {
    socket.setRecvBufferSize(RECEIVE_BUFFER_BYTES);
  } catch (cause) {
    warn(`cannot enlarge the receive buffer: ${messageOf(cause)}`);
  }
  return {
    port: socket.address().port,
    refused: () => 0,
    async close() {
      await untilQuiet(() => datagrams);
      socket.close();
      return true;
    },
  };
}

async function listenForStreams({ host, port, tls }: ListenAddress, queue: MessageQueue): Promise<Listener> {
  const senders = new Set<Socket>();
  /** All TCP connections. Unlike `senders`, this includes those that have not completed the TLS handshake. */
  const connections = new Set<Socket>();
  const applyPressure = (socket: Socket): Socket => (queue.pausesStreams ? socket.pause() : socket.resume());
  const onSender = (socket: Socket): void => {
    receive(socket, queue);
    keepUntilClosed(senders, applyPressure(socket));
  };
  queue.on('pressure', () => senders.forEach(applyPressure));
  const secure = tls && createTlsServer(tls.initial, onSender);
  const server = secure ?? createServer(onSender);
  server.maxConnections = CONNECTIONS_MAX;
  server.on('connection', (socket: Socket) =>
    keepUntilClosed(connections, socket.setKeepAlive(true, KEEP_ALIVE_MS)),
  );
  let refused = 0;
  server.on('drop', () => {
    refused++;
    warnRarely(`refused a sender: the limit is ${CONNECTIONS_MAX} connections`);
  });
  server.on('tlsClientError', (cause: Error, socket: TLSSocket) => {
    warnRarely(
      `refused a sender: the TLS handshake failed with ${socket.authorizationError ?? codeOf(cause)}`,
    );
    socket.destroy();
  });
  await once(server.listen(port, host), 'listening');
  server.on('error', (cause: Error) => warnRarely(`cannot accept a connection: ${cause.message}`));
  const unwatch = tls && secure && followCertificates(secure, tls.files);
  return {
    port: (server.address() as AddressInfo).port,
    refused: () => refused,
    async close() {
      unwatch?.();
      server.close();
      for (const socket of senders) socket.end();
      const isQuiet = await untilQuiet(() =>
        [...senders].some((socket) => socket.readableLength > 0)
          ? undefined
          : [...senders].reduce((sum, socket) => sum + socket.bytesRead, 0),
      );
      await Promise.allSettled([...senders].map((socket) => once(socket.destroy(), 'close')));
      for (const socket of connections) socket.destroy();
      return isQuiet;
    },
  };
}

function receive(socket: Socket, queue: MessageQueue): void {
  const framer = new SyslogFramer();
  let isFirst = true;
  let timer: NodeJS.Timeout | undefined;
  const add = (messages: readonly Buffer[]): void => {
    for (const message of messages) queue.add(message);
  };
  const settle = (): void => {
    // Keep waiting while the socket is paused: the bytes that would show the framing may be there, but unread.
    timer = socket.isPaused() ? timer?.refresh() : undefined;
    if (timer === undefined) add(framer.settle());
  };
  socket.on('data', (chunk: Buffer) => {
    if (isFirst && chunk.toString('hex', 0, 2) === TLS_HANDSHAKE) {
      warnRarely('refused a sender: it uses TLS, which needs a tls:// listener');
      socket.destroy();
      return;
    }
    isFirst = false;
    const messages = framer.push(chunk);
    add(messages);
    if (messages.length > 0) timer?.refresh();
    if (framer.isWaiting) timer ??= setTimeout(settle, SETTLE_MS);
    if (framer.hasSplit) warnRarely('a message over 64 KiB is stored as several records');
  });
  socket.on('error', (cause) => warnRarely(`the connection of a sender failed with ${codeOf(cause)}`));
  socket.on('close', () => {
    clearTimeout(timer);
    add(framer.end());
  });
}

function keepUntilClosed(sockets: Set<Socket>, socket: Socket): void {
  sockets.add(socket);
  socket.on('close', () => sockets.delete(socket));
}

/**
 * Waits until the count from `received` stops changing, and resolves to false if that takes over CLOSE_MS_MAX.
 * `received` returns undefined while input is waiting to be read.
 */
async function untilQuiet(received: () => number | undefined): Promise<boolean> {
  for (const endMs = performance.now() + CLOSE_MS_MAX; performance.now() < endMs;) {
    const before = received();
    await delay(QUIET_MS);
    if (before !== undefined && before === received()) return true;
  }
  return false;
}
