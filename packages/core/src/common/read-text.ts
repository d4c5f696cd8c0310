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

/** How many bytes at the start of a log are searched for its first line end. */
const LOG_HEAD_BYTES = 4096;
const LF = 10;

/**
 * Whether a log file is UTF-16, judging by its first bytes; undefined if `isPartial` is set and more bytes are needed.
 * It does not validate the text, as `textOf` does. UTF-8 with NUL separators can start like UTF-16, so without a BOM
 * the line ends must be UTF-16 too.
 */
export function isUtf16Log(bytes: Uint8Array, { isPartial = false } = {}): boolean | undefined {
  const encoding = encodingOf(bytes);
  if (encoding === 'utf-8') return false;
  if (bytes[0] !== 0 && bytes[1] !== 0) return true;
  const head = bytes.subarray(0, LOG_HEAD_BYTES);
  const [low, high] = encoding === 'utf-16le' ? [0, 1] : [1, 0];
  for (let at = 0; at < head.length; at += 2) if (head[at + low] === LF && head[at + high] === 0) return true;
  return isPartial && head.length < LOG_HEAD_BYTES ? undefined : !head.includes(LF);
}

/** Without a BOM, UTF-16 is recognised by the zero bytes next to two leading ASCII characters. */
function encodingOf([a, b, c, d]: Uint8Array): TextEncoding {
  if (a === 0xff && b === 0xfe) return 'utf-16le';
  if (a === 0xfe && b === 0xff) return 'utf-16be';
  if (a && b === 0 && c && d === 0) return 'utf-16le';
  if (a === 0 && b && c === 0 && d) return 'utf-16be';
  return 'utf-8';
}
