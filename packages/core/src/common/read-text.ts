/** Decodes text as editors and shells save it: in UTF-8, or in UTF-16 with a byte-order mark (PowerShell). */
declare const TextDecoder: new (
  encoding: TextEncoding,
  options: { fatal: boolean },
) => { decode(bytes: Uint8Array): string };

export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be';

const UTF8 = new TextDecoder('utf-8', { fatal: true });

/** Returns the text without its byte-order mark; undefined if the bytes are not valid text. */
export function textOf(bytes: Uint8Array, encoding = encodingOf(bytes)): string | undefined {
  try {
    return (encoding === 'utf-8' ? UTF8 : new TextDecoder(encoding, { fatal: true })).decode(bytes);
  } catch {
    return undefined;
  }
}

/** The encoding that the byte-order mark names, or else UTF-8. */
export function encodingOf(bytes: Uint8Array): TextEncoding {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : 'utf-8';
}
