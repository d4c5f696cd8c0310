/** JSON files that end with a checksum of their name and content. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { z } from 'zod';

const Fields = z.record(z.string(), z.unknown());

export function checkedJson(name: string, content: object): string {
  return `${JSON.stringify({ ...content, checksum: checksumOf(name, content) }, null, 2)}\n`;
}

/**
 * Parses a checksummed JSON file. Throws unless the checksum matches, or the file has none and matches the `legacy`
 * schema.
 */
export function parseCheckedJson(name: string, text: string, legacy: z.ZodType): unknown {
  const parsed: unknown = JSON.parse(text);
  const { checksum, ...content } = Fields.safeParse(parsed).data ?? {};
  if (checksum === undefined) return legacy.parse(parsed);
  if (checksum !== checksumOf(name, content)) throw new Error(`the checksum of ${name} does not match`);
  return content;
}

/** Reads a checksummed JSON file. Returns undefined if it is missing, corrupt or of another shape. */
export function readCheckedJson<Content>(
  dir: string,
  name: string,
  shape: z.ZodType<Content>,
): Content | undefined {
  try {
    return shape.parse(parseCheckedJson(name, readFileSync(join(dir, name), 'utf8'), z.never()));
  } catch {
    return undefined;
  }
}

function checksumOf(name: string, content: object): string {
  return crc32(name + JSON.stringify(content))
    .toString(16)
    .padStart(8, '0');
}
