/** Decodes text as editors and shells save it: UTF-8, or UTF-16 (PowerShell), with or without a BOM. */
declare const TextDecoder: new (
  encoding: TextEncoding,
  options: { fatal: boolean },
) => { decode(bytes: Uint8Array): string };

type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be';

const UTF8 = new TextDecoder('utf-8', { fatal: true });

/** Returns the text without its BOM; undefined if the bytes are not valid text. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    const encoding = encodingOf(bytes);
    return (encoding === 'utf-8' ? UTF8 : new TextDecoder(encoding, { fatal: true })).decode(bytes);
  } catch {
    return undefined;
  }
}

/** Whether the bytes start like UTF-16. Only `textOf` checks that they are valid. */
export function isUtf16(bytes: Uint8Array): boolean {
  return encodingOf(bytes) !== 'utf-8';
}

/** Without a BOM, UTF-16 is recognised by the zero bytes next to two leading ASCII characters. */
function encodingOf([a, b, c, d]: Uint8Array): TextEncoding {
  if (a === 0xff && b === 0xfe) return 'utf-16le';
  if (a === 0xfe && b === 0xff) return 'utf-16be';
  if (a && b === 0 && c && d === 0) return 'utf-16le';
  if (a === 0 && b && c === 0 && d) return 'utf-16be';
  return 'utf-8';
}
