/* tslint:disable */
/* eslint-disable */

export function decodeColumns(block: Uint8Array | number[], start: number, end: number): Uint8Array;

export function forgetStreams(): void;

export function mergePartials(program: Uint8Array | number[], partials: Uint8Array | number[], finishes: boolean): Uint8Array;

export function requiredTokens(program: Uint8Array | number[]): Uint8Array;

export function scanColumns(program: Uint8Array | number[], partition: string, blocks: Uint8Array | number[], numbers: Float64Array | number[]): Uint8Array;

/**
 * Runs `program` over a batch of frames (see `mendlog_search::search`). `times` holds the start and end of
 * the time window, followed by the time zone.
 */
export function search(program: Uint8Array | number[], partition: string, frames: Uint8Array | number[], ends: Uint32Array | number[], times: Float64Array | number[], wants_span: boolean): Uint8Array;

export function seedHashes(seed: number): void;

export function summarize(frames: Uint8Array | number[], ends: Uint32Array | number[], wants_columns: boolean): Uint8Array;

export type InitInput = RequestInfo | URL | Response | BufferSource | WebAssembly.Module;

export interface InitOutput {
    readonly memory: WebAssembly.Memory;
    readonly decodeColumns: (a: number, b: number, c: number, d: number) => [number, number];
    readonly forgetStreams: () => void;
    readonly mergePartials: (a: number, b: number, c: number, d: number, e: number) => [number, number];
    readonly requiredTokens: (a: number, b: number) => [number, number];
    readonly scanColumns: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number) => [number, number];
    readonly search: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number, i: number, j: number, k: number) => [number, number];
    readonly seedHashes: (a: number) => void;
    readonly summarize: (a: number, b: number, c: number, d: number, e: number) => [number, number];
    readonly __wbindgen_externrefs: WebAssembly.Table;
    readonly __wbindgen_malloc: (a: number, b: number) => number;
    readonly __wbindgen_free: (a: number, b: number, c: number) => void;
    readonly __wbindgen_realloc: (a: number, b: number, c: number, d: number) => number;
    readonly __wbindgen_start: () => void;
}

export type SyncInitInput = BufferSource | WebAssembly.Module;

/**
 * Instantiates the given `module`, which can either be bytes or
 * a precompiled `WebAssembly.Module`.
 *
 * @param {{ module: SyncInitInput }} module - Passing `SyncInitInput` directly is deprecated.
 *
 * @returns {InitOutput}
 */
export function initSync(module: { module: SyncInitInput } | SyncInitInput): InitOutput;

/**
 * If `module_or_path` is {RequestInfo} or {URL}, makes a request and
 * for everything else, calls `WebAssembly.instantiate` directly.
 *
 * @param {{ module_or_path: InitInput | Promise<InitInput> }} module_or_path - Passing `InitInput` directly is deprecated.
 *
 * @returns {Promise<InitOutput>}
 */
export default function __wbg_init (module_or_path?: { module_or_path: InitInput | Promise<InitInput> } | InitInput | Promise<InitInput>): Promise<InitOutput>;
