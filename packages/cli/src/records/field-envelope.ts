/**
 * The envelope in which `--field` stores a line: `{"textPayload":"the line","_labels":{"host":"web1"}}`. Queries
 * recognize exactly this shape (crates/search/src/format/added_fields.rs). Text is converted as Latin-1 here, which keeps
 * every byte of a line that is not UTF-8.
 */
import { LIMITS, partsOf } from '@mendlog/core';

export type AddedFields = Readonly<Record<string, string>>;

const HEAD = '{"textPayload":"';

function latin1Of({ buffer, byteOffset, length }: Uint8Array, lengthMax: number = length): string {
  return Buffer.from(buffer, byteOffset, length).toString('latin1', 0, lengthMax);
}

export function withFields(line: Uint8Array, fields: AddedFields): Uint8Array {
  const labels = Buffer.from(JSON.stringify(fields)).toString('latin1');
  return Buffer.from(`{"textPayload":${JSON.stringify(latin1Of(line))},"_labels":${labels}}`, 'latin1');
}

/** Like withFields(), but cuts a line that no longer fits in a record. A JSON line's parts stay JSON, if possible. */
export function partsWithFields(line: Uint8Array, fields: AddedFields): Uint8Array[] {
  const whole = withFields(line, fields);
  if (whole.length <= LIMITS.valueBytesMax) return [whole];
  const room = Math.max(LIMITS.valueBytesMax - (whole.length - line.length), LIMITS.valueBytesMax / 4);
  return partsOf(line, room).flatMap((part) => partsOf(withFields(part, fields)));
}

/** Returns the line in an envelope, or undefined for any other value. */
export function lineIn(value: Uint8Array): Uint8Array | undefined {
  if (latin1Of(value, HEAD.length) !== HEAD) return undefined;
  try {
    const envelope: { textPayload: string } = JSON.parse(latin1Of(value));
    const isEnvelope = Object.keys(envelope).join() === 'textPayload,_labels';
    return isEnvelope ? Buffer.from(envelope.textPayload, 'latin1') : undefined;
  } catch {
    return undefined;
  }
}
