/**
 * Derives the bytes of the cluster secret from a file, an environment variable or a program's value.
 *
 * Text is decoded and trimmed, so a file and a variable with the same text give the same secret. Binary data
 * is used as is, except for trailing newlines, which a shell drops when it reads a file into a variable.
 *
 * Earlier releases kept a variable's trailing newline and decoded every invalid byte as U+FFFD. Their data is
 * keyed with that, so those interpretations are also tried where a key has already been chosen.
 */
import { MendlogError } from '../errors/mendlog-error.ts';
import { type TextEncoding, textOf } from './read-text.ts';

declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const TextDecoder: new (
  encoding: 'utf-8',
  options: { ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

const LINE_ENDS: readonly (number | undefined)[] = [0x0a, 0x0d];

export interface DecodedSecret {
  readonly meant: Uint8Array;
  /** The interpretations of earlier releases, if they differ. */
  readonly earlier: readonly Uint8Array[];
}

export function decodeSecret(given: string | Uint8Array): DecodedSecret {
  const encode = (text: string) => new TextEncoder().encode(text);
  if (!ArrayBuffer.isView(given)) {
    // Untyped callers may pass a promise, which would stringify to a publicly known secret.
    if (typeof given === 'object')
      throw new MendlogError('BAD_CONFIG', 'the cluster secret must be a string or a Uint8Array');
    const asGiven = String(given);
    return readings(encode(asGiven.trim()), encode(asGiven));
  }
  const text = textOf(given, unmarkedUtf16(given));
  const meant = text === undefined ? withoutLineEnds(given) : encode(text.trim());
  const before = new TextDecoder('utf-8', { ignoreBOM: true }).decode(given);
  return readings(meant, encode(before.trim()), encode(before));
}

/**
 * Recognizes UTF-16 without a byte-order mark by the zero bytes next to its first two characters. Stored hashes are
 * keyed with the result, so this must never change.
 */
function unmarkedUtf16([a, b, c, d]: Uint8Array): TextEncoding | undefined {
  if (a && b === 0 && c && d === 0) return 'utf-16le';
  return a === 0 && b && c === 0 && d ? 'utf-16be' : undefined;
}

function readings(meant: Uint8Array, ...others: readonly Uint8Array[]): DecodedSecret {
  const [, ...earlier] = new Map([meant, ...others].map((bytes) => [bytes.join(), bytes])).values();
  return { meant, earlier };
}

function withoutLineEnds(bytes: Uint8Array): Uint8Array {
  let end = bytes.length;
  while (LINE_ENDS.includes(bytes[end - 1])) end--;
  // A copy, because the caller may wipe its secret. A Buffer's slice() would share the memory.
  return new Uint8Array(bytes.subarray(0, end));
}
