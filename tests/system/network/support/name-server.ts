// A DNS server (RFC 1035) with one IPv4 address for each name, which a test can change or withhold.
import { createSocket } from 'node:dgram';
import { once } from 'node:events';

const HEADER_BYTES = 12;
const TYPE_A = 1;
const CLASS_IN = 1;
const FLAGS = { found: 0x8180, noSuchName: 0x8183 };
const POINTER_TO_QUESTION = 0xc000 + HEADER_BYTES;

export class NameServer implements Disposable {
  readonly addresses = new Map<string, string>();
  /** Queries for these names get no response. */
  readonly unanswered = new Set<string>();
  readonly #socket = createSocket('udp4', (query, sender) => {
    const response = this.#responseTo(query);
    if (response !== undefined) this.#socket.send(response, sender.port, sender.address);
  });

  async listen(address: string): Promise<void> {
    await once(this.#socket.bind(53, address), 'listening');
  }

  [Symbol.dispose](): void {
    this.#socket.close();
  }

  #responseTo(query: Buffer): Buffer | undefined {
    const { name, type, bytes } = questionOf(query);
    if (this.unanswered.has(name)) return undefined;
    const address = this.addresses.get(name);
    const answers = address !== undefined && type === TYPE_A ? [addressRecord(address)] : [];
    const flags = address === undefined ? FLAGS.noSuchName : FLAGS.found;
    const header = words(query.readUInt16BE(0), flags, 1, answers.length, 0, 0);
    return Buffer.concat([header, bytes, ...answers]);
  }
}

function questionOf(query: Buffer): { name: string; type: number; bytes: Buffer } {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = query.readUInt8(at++); length > 0; length = query.readUInt8(at++)) {
    labels.push(query.toString('ascii', at, at + length));
    at += length;
  }
  return {
    name: labels.join('.'),
    type: query.readUInt16BE(at),
    bytes: query.subarray(HEADER_BYTES, at + 4),
  };
}

function addressRecord(address: string): Buffer {
  const octets = Buffer.from(address.split('.').map(Number));
  const timeToLive = words(0, 0);
  return Buffer.concat([
    words(POINTER_TO_QUESTION, TYPE_A, CLASS_IN),
    timeToLive,
    words(octets.length),
    octets,
  ]);
}

function words(...values: number[]): Buffer {
  return Buffer.from(values.flatMap((value) => [value >> 8, value & 0xff]));
}
