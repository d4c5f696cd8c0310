/** Formats stored values for display. */
import { isUtf8 } from 'node:buffer';
import { jsonIn } from '@mendlog/core';
import { safeJson, safeText } from '../terminal/terminal-text.ts';
import { lineIn } from './field-envelope.ts';

export type ShownValue =
  /** The value as single-line JSON. Text that is not JSON becomes a JSON string. */
  { readonly json: string; readonly text: string | undefined } | { readonly base64: string };

export function shownValue(bytes: Uint8Array): ShownValue {
  if (!isUtf8(bytes)) return { base64: Buffer.from(bytes).toString('base64') };
  const stored = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8');
  const value = jsonIn(stored);
  if (value === undefined) return { json: safeJson(JSON.stringify(stored)), text: stored };
  // Keep the source text: parsing could round large numbers. JSON has raw newlines only between tokens.
  const json = safeJson(stored.trim().replace(/[\n\r\t]/g, ' '));
  return { json, text: typeof value === 'string' ? value : undefined };
}

/** Formats a value for a terminal. */
export function valueForPerson(bytes: Uint8Array): string {
  const shown = shownValue(bytes);
  if ('base64' in shown) return `base64:${shown.base64}`;
  return shown.text === undefined ? shown.json : safeText(shown.text);
}

/** Formats a value for a terminal without interpreting it as JSON. */
export function storedForPerson(bytes: Uint8Array): string {
  return isUtf8(bytes) ? safeText(Buffer.from(bytes).toString()) : valueForPerson(bytes);
}

/** Formats a value for another program: text is unquoted, a line loses its added fields, binary data is unchanged. */
export function rawValue(bytes: Uint8Array): Uint8Array | string {
  const line = lineIn(bytes);
  if (line !== undefined) return line;
  const shown = shownValue(bytes);
  return 'base64' in shown ? bytes : (shown.text ?? shown.json);
}
