import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { eventually } from '@mendlog/test-support/eventually';
import { expect, test } from 'vitest';
import { MESSAGE_BYTES_MAX, SyslogFramer } from '../src/ship/syslog/framing.ts';
import { listen } from '../src/ship/syslog/listeners.ts';
import { MessageQueue } from '../src/ship/syslog/message-queue.ts';

const TCP = { protocol: 'tcp', host: '127.0.0.1', port: 0, tls: undefined };

function framed(text: string, chunkBytes: number): string[] {
  const [framer, bytes] = [new SyslogFramer(), Buffer.from(text)];
  const messages: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += chunkBytes)
    messages.push(...framer.push(bytes.subarray(at, at + chunkBytes)));
  return [...messages, ...framer.end()].map(String).filter((message) => message !== '');
}

test('syslog: a stream may mix both framing methods, at any chunk boundary', () => {
  const text = '<14>one\r\n11 <14>tw\no é404 not a length\n8 <14>end\n<14>cut';
  for (let size = 1; size <= text.length + 1; size++)
    expect(framed(text, size), `${size}`).toEqual([
      '<14>one',
      '<14>tw\no é',
      '404 not a length',
      '<14>end',
      '<14>cut',
    ]);
});

test('syslog: a message that ends with NUL keeps its newlines', () => {
  expect(framed('<11>one\n  two\0<14>three\n<14>four\0', 100)).toEqual([
    '<11>one\n  two',
    '<14>three',
    '<14>four',
  ]);
});

const counted = (messages: string[]) => messages.map((one) => `${one.length} ${one}`).join('');
const endedBy = (end: string) => (messages: string[]) => messages.join(end) + end;

test.each([
  ['a reply code', endedBy('\n'), ['<12>replied:', '550 <a@example.com>: unknown', '<11>b', '<11>c']],
  ['a number before a priority', endedBy('\n'), ['<12>a', '12 <3> x', '<11>b', '900 <3> y', '<11>c']],
  ['numbers without priorities', endedBy('\n'), ['5 users logged in', '404 not found', '2 ab']],
  ['a number beyond the end', endedBy('\r\n'), ['404 not found', 'b']],
  ['lengths without priorities', counted, ['{"a":1}', 'two\nlines', '7 days', '<14>a\n<14>b']],
  ['a single length', counted, ['two\nlines']],
  ['tracebacks', endedBy('\0'), ['<11>a\n  b\n<3 c', '<11>d\n5 e\n<module>', '<14>f']],
])('syslog: chunk boundaries do not change the messages (%s)', (_, frame, messages) => {
  const text = frame(messages);
  for (let size = 1; size <= text.length; size++) expect(framed(text, size), `${size}`).toEqual(messages);
});

test('syslog: a pause does not end a message of a sender that uses NUL', () => {
  const framer = new SyslogFramer();
  const messages = ['<11>a\0<11>b\n', 'c\0'].flatMap((text) => [
    ...framer.push(Buffer.from(text)),
    ...framer.settle(),
  ]);
  expect(messages.map(String)).toEqual(['<11>a', '<11>b\nc']);
});

test('syslog: the only message of a connection that stays open is delivered', async () => {
  const queue = new MessageQueue();
  const listener = await listen(TCP, queue);
  for (const text of ['<14>a\n', '2 {}', '404 b\n']) connect(listener.port, TCP.host).resume().write(text);
  await eventually(
    'the messages',
    () => queue.length,
    (length) => length === 3,
  );
  await listener.close();
  expect(queue.nextBatch().map(String).sort()).toEqual(['404 b', '<14>a', '{}']);
});

test.each(['', '300004 '])(
  'syslog: a long message is split, and the next is intact (prefix "%s")',
  (prefix) => {
    const long = `<14>${'€'.repeat(100_000)}`;
    const parts = framed(`${prefix}${long}\n<14>next\n`, 50_000);
    expect([parts.pop(), parts.join('') === long]).toEqual(['<14>next', true]);
    expect(Math.max(...parts.map((part) => Buffer.byteLength(part)))).toBeLessThanOrEqual(MESSAGE_BYTES_MAX);
  },
);

test('syslog: a full queue drops and counts datagrams', () => {
  const queue = new MessageQueue();
  for (let i = 0; i < 1000; i++) queue.addOrDrop(Buffer.alloc(MESSAGE_BYTES_MAX));
  expect([queue.length, queue.dropped, queue.nextBatch().length]).toEqual([512, 488, 16]);
});

test('syslog: a full queue applies backpressure to a stream, and no message is lost', async () => {
  const queue = new MessageQueue();
  const listener = await listen(TCP, queue);
  connect(listener.port, TCP.host).end(`${'x'.repeat(MESSAGE_BYTES_MAX)}\n`.repeat(700));
  let [received, longest] = [0, 0];
  const takeWhenFull = (): number => {
    longest = Math.max(longest, queue.length);
    if (queue.pausesStreams) {
      received += queue.length;
      queue.remove(queue.length);
    }
    return received + queue.length;
  };
  await eventually('all messages', takeWhenFull, (count) => count === 700);
  expect([await listener.close(), longest]).toEqual([true, 256]);
});

test('syslog: connections beyond the limit of 512 are refused and counted', async () => {
  const queue = new MessageQueue();
  const listener = await listen(TCP, queue);
  const senders: Socket[] = [];
  while (senders.length < 512) {
    const sender = connect(listener.port, TCP.host).resume();
    senders.push(sender);
    await once(sender, 'connect');
  }
  await once(connect(listener.port, TCP.host).resume(), 'close');
  for (const sender of senders) sender.end('<14>hello');
  await listener.close();
  expect([queue.length, listener.refused()]).toEqual([512, 1]);
});
