/** Partition administration over the REST API. */
import { isErrorCode, MendlogError } from '@mendlog/core';
import type { PartitionOptions } from '@mendlog/core/cluster';
import type { Partitions } from '@mendlog/node';

export type PartitionState = Partitions['partitions'][number];

export class PartitionCalls {
  readonly #url: string;
  readonly #timeoutMs: number;

  constructor(url: string, timeoutMs: number) {
    this.#url = url;
    this.#timeoutMs = timeoutMs;
  }

  async create(partitionId: string, options: PartitionOptions): Promise<PartitionState> {
    return await this.#call('POST', '', { partitionId, ...options });
  }

  async configure(partition: string, options: PartitionOptions): Promise<PartitionState> {
    return await this.#call('PUT', `/${partition}`, options);
  }

  async trim(partition: string, to: number): Promise<PartitionState> {
    return await this.#call('POST', `/${partition}/trim`, { to });
  }

  async drop(partition: string): Promise<PartitionState> {
    return await this.#call('DELETE', `/${partition}`);
  }

  /** Rejects with the node's error code, or with CONNECTION_LOST if there was no response. */
  async #call(method: string, path: string, body?: object): Promise<PartitionState> {
    const result = await this.#fetch(`${this.#url}/api/partitions${path}`, {
      method,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(this.#timeoutMs),
    });
    const { isOk, text } = result;
    if (isOk) return JSON.parse(text);
    const { code, detail }: { code?: unknown; detail?: unknown } = JSON.parse(text);
    throw new MendlogError(isErrorCode(code) ? code : 'INTERNAL', String(detail));
  }

  async #fetch(url: string, init: RequestInit): Promise<{ isOk: boolean; text: string }> {
    try {
      const response = await fetch(url, init);
      return { isOk: response.ok, text: await response.text() };
    } catch (cause) {
      throw new MendlogError('CONNECTION_LOST', `no response: ${String(cause)}`, { cause });
    }
  }
}
