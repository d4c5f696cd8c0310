// The proxies between nodes: each direction can pass, hold, delay, throttle or refuse data.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { text as readAll } from 'node:stream/consumers';
import { describe, expect, test, vi } from 'vitest';
import { Link, LinkGate } from '../src/link.ts';

/** An echo server behind a link. */
class Echo implements AsyncDisposable {
  readonly out = new LinkGate();
  readonly back = new LinkGate();
  readonly link = new Link({ out: this.out, back: this.back });
  /** Everything the server has received. */
  heard = '';
  #port = 0;
  readonly #server: Server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      this.heard += bytes.toString();
      socket.write(bytes);
    });
  });

  async start(): Promise<this> {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
    this.link.setTarget((this.#server.address() as AddressInfo).port);
    this.#port = await this.link.listen();
    return this;
  }

  async call(): Promise<Socket> {
    const socket = connect(this.#port, '127.0.0.1');
    socket.setEncoding('utf8');
    socket.on('error', () => {});
    await once(socket, 'connect');
    return socket;
  }

  /** Resolves when a new connection is broken. */
  async untilRefused(): Promise<void> {
    const socket = connect(this.#port, '127.0.0.1');
    socket.on('error', () => {});
    await new Promise((resolve) => socket.on('close', resolve));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.link.close();
    this.#server.close();
  }
}

/** Writes, and resolves to what comes back first. */
async function said(socket: Socket, text: string): Promise<string> {
  socket.write(text);
  const [answer] = await once(socket, 'data');
  return String(answer);
}

describe('link', () => {
  test('link: forwards data in both directions, and propagates a close', async () => {
    await using echo = await new Echo().start();
    const socket = await echo.call();
    expect(await said(socket, 'hello')).toBe('hello');
    socket.end();
    await once(socket, 'close');
  });

  test('link: held data is delivered when the link reopens (direction=out)', async () => {
    await using echo = await new Echo().start();
    await using other = await new Echo().start();
    const socket = await echo.call();
    await said(socket, 'a');
    echo.out.set('hold', 0);
    const answer = said(socket, 'b');
    // What goes to another node meanwhile shows that these bytes had their chance.
    const free = await other.call();
    for (const text of ['1', '2', '3']) await said(free, text);
    expect(echo.heard).toBe('a');
    free.destroy();
    echo.out.set('open', 0);
    expect(await answer).toBe('b');
    expect(echo.heard).toBe('ab');
    socket.destroy();
  });

  test('link: responses are held while requests pass (direction=back)', async () => {
    await using echo = await new Echo().start();
    const socket = await echo.call();
    await said(socket, 'a');
    echo.back.set('hold', 0);
    const answer = said(socket, 'b');
    await expect.poll(() => echo.heard).toBe('ab');
    // Round trips over another link show that the response had its chance.
    await using other = await new Echo().start();
    const free = await other.call();
    for (const text of ['1', '2', '3']) await said(free, text);
    free.destroy();
    expect(socket.bytesRead).toBe('a'.length);
    echo.back.set('open', 0);
    expect(await answer).toBe('b');
    socket.destroy();
  });

  test('link: a refusing link breaks existing and new connections until it reopens', async () => {
    await using echo = await new Echo().start();
    const socket = await echo.call();
    await said(socket, 'a');
    const broken = new Promise((resolve) => socket.on('close', resolve));
    echo.back.set('refuse', 0);
    echo.link.enforce();
    await broken;
    await echo.untilRefused();
    echo.back.set('open', 0);
    const again = await echo.call();
    expect(await said(again, 'b')).toBe('b');
    again.destroy();
  });

  test('link: connections share the rate, and delayed data arrives in order before the close', async () => {
    await using echo = await new Echo().start();
    echo.out.set('open', 100, 1e6);
    const sockets = [await echo.call(), await echo.call()];
    // 200 ms at this rate.
    const sent = Array.from({ length: 5000 }, (_, i) => String(i).padStart(5)).join('');
    const startedMs = performance.now();
    expect(await Promise.all(sockets.map((socket) => readAll(socket.end(sent))))).toEqual([sent, sent]);
    expect(performance.now() - startedMs).toBeGreaterThan(450);
  });

  test('link: a delayed link has many chunks in flight, up to its window', async () => {
    await using echo = await new Echo().start();
    await using other = await new Echo().start();
    echo.out.set('hold', 1);
    const { mock } = vi.spyOn(echo.out, 'transmit');
    const sentMiB = () => mock.calls.reduce((sum, [bytes]) => sum + bytes, 0) / 1024 ** 2;
    (await echo.call()).resume().write(Buffer.alloc(8 * 1024 ** 2));
    await expect.poll(sentMiB, { timeout: 20_000 }).toBeGreaterThan(4);
    // Round trips over another link show that the rest had its chance.
    const free = await other.call();
    for (const text of ['1', '2', '3']) await said(free, text);
    expect(sentMiB()).toBeLessThan(5);
    echo.out.set('open');
    await expect.poll(sentMiB, { timeout: 20_000 }).toBe(8);
  });

  test('link: a stopped node accepts no connections', async () => {
    await using echo = await new Echo().start();
    echo.link.setTarget(0);
    await echo.untilRefused();
    expect(echo.heard).toBe('');
  });
});
