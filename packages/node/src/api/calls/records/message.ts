/** Record values in JSON: text if the bytes are valid UTF-8, otherwise base64. */
import { formatVersion, frameIsTombstone, MendlogError, readFrame } from '@mendlog/core';

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export interface RecordJson {
  readonly id: number;
  readonly version: string;
  readonly key?: string;
  readonly deleted?: true;
  readonly message?: string;
  readonly messageBase64?: string;
  readonly timeMs: number;
}

export function recordJson(frame: Uint8Array): RecordJson {
  const { version, timeMs, value, key } = readFrame(frame);
  const keyed = key === undefined ? {} : { key };
  const content = frameIsTombstone(frame) ? { deleted: true as const } : valueJson(value);
  return { id: version.counter, version: formatVersion(version), ...keyed, ...content, timeMs };
}

function valueJson(value: Uint8Array): { message: string } | { messageBase64: string } {
  try {
    return { message: utf8.decode(value) };
  } catch {
    return { messageBase64: Buffer.from(value).toString('base64') };
  }
}

export interface MessageOfWrite {
  message?: string | undefined;
  messageBase64?: string | undefined;
}

export function valueBytes(input: MessageOfWrite): Uint8Array {
  if (input.message !== undefined) {
    // A lone surrogate cannot be encoded in UTF-8 and would be stored as a replacement character.
    if (!input.message.isWellFormed()) {
      throw new MendlogError(
        'BAD_REQUEST',
        'the message contains an unpaired surrogate; send binary data as messageBase64',
      );
    }
    return Buffer.from(input.message, 'utf8');
  }
  return Buffer.from(input.messageBase64 ?? '', 'base64');
}
