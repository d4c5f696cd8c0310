/**
 * Text as editors and shells save it: UTF-8, or UTF-16 as PowerShell redirects output, with a byte-order mark or without.
 */
declare const TextDecoder: new (
  encoding: TextEncoding,
  options: { fatal: boolean },
) => { decode(bytes: Uint8Array): string };

type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be';

const UTF8 = new TextDecoder('utf-8', { fatal: true });

/** Without its mark; undefined where the bytes are no such text. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    const encoding = encodingOf(bytes);
    return (encoding === 'utf-8' ? UTF8 : new TextDecoder(encoding, { fatal: true })).decode(bytes);
  } catch {
    return undefined;
  }
}

/** Whether the bytes begin as UTF-16 does: they may be something else all the same, which `textOf` tells. */
export function isUtf16(bytes: Uint8Array): boolean {
  return encodingOf(bytes) !== 'utf-8';
}

/** What a text begins with: without a mark, two letters of ASCII tell UTF-16 by the zeros beside them. */
function encodingOf([a, b, c, d]: Uint8Array): TextEncoding {
  if (a === 0xff && b === 0xfe) return 'utf-16le';
  if (a === 0xfe && b === 0xff) return 'utf-16be';
  if (a && b === 0 && c && d === 0) return 'utf-16le';
  if (a === 0 && b && c === 0 && d) return 'utf-16be';
  return 'utf-8';
}
