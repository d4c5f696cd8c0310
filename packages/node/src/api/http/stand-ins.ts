/**
 * tRPC's adapters serialize a response at once. So a long one is serialized in slices beforehand, and the adapter gets a
 * random name in its place, which is replaced in the adapter's output.
 */

import { randomUUID } from 'node:crypto';
import type { ServerResponse } from 'node:http';
import type { Turns } from '@mendlog/transport/in-slices';
import { stringifyInSlices } from './large-json.ts';

const NAME = /"[0-9a-f-]{36}"/g;

/** The responses of one request or WebSocket that are on their way through the adapter. */
export class StandIns {
  readonly #texts = new Map<string, string>();

  /** Returns the stand-ins of a response, and makes it fill them in. The adapter writes whole lines. */
  static of(response: ServerResponse): StandIns {
    const [standIns, write] = [new StandIns(), response.write.bind(response)];
    response.write = (chunk: Uint8Array) =>
      write(standIns.#texts.size === 0 ? chunk : Buffer.from(standIns.fill(Buffer.from(chunk).toString())));
    return standIns;
  }

  /** Serializes a response, and then calls `admit`, which may refuse it by throwing. Resolves to its name. */
  async add(turns: Turns, response: object, admit: () => void): Promise<string> {
    const [name, text] = [randomUUID(), await stringifyInSlices(turns, response)];
    admit();
    this.#texts.set(`"${name}"`, text);
    return name;
  }

  fill(output: string): string {
    if (this.#texts.size === 0) return output;
    return output.replace(NAME, (name) => {
      const text = this.#texts.get(name) ?? name;
      this.#texts.delete(name);
      return text;
    });
  }
}
