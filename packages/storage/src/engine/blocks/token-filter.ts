/** A Bloom filter of the tokens in a block. An empty filter excludes nothing. */

/**
 * The version of the rules that build a block's search summary. Raise it when the matcher extracts different tokens,
 * fields or event times, or the filter changes. Summaries of an older version are ignored.
 */
export const SUMMARY_RULES = 11;

const PROBES = 6;
const TOKEN_BITS_MAX = 13;
/** With fewer bits per token, a filter would skip too little to be worth storing. */
const TOKEN_BITS_MIN = 4;
/** The maximum size of a filter, as a share of its block's frame bytes. */
const FRAME_SHARE_MAX = 0.02;

export function buildFilter(tokens: Uint32Array, frameBytes: number): Uint8Array {
  const bits = Math.min(8 * FRAME_SHARE_MAX * frameBytes, Math.max(1, tokens.length) * TOKEN_BITS_MAX);
  if (bits < tokens.length * TOKEN_BITS_MIN) return new Uint8Array(0);
  const filter = new Uint8Array(Math.ceil(bits / 8));
  for (let i = 0; i < tokens.length; i++)
    for (let probe = 0, state = (tokens[i] as number) | 0; probe < PROBES; probe++) {
      state = nextState(state);
      const at = byteOf(state, filter);
      filter[at] = (filter[at] as number) | bitOf(state);
    }
  return filter;
}

export function mayHaveToken(filter: Uint8Array, token: number): boolean {
  for (let probe = 0, state = token | 0; probe < PROBES && filter.length > 0; probe++) {
    state = nextState(state);
    if (((filter[byteOf(state, filter)] as number) & bitOf(state)) === 0) return false;
  }
  return true;
}

function nextState(state: number): number {
  return (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x297a2d39) | 0;
}

/** Scales the high 16 bits to the filter, which avoids a division. */
function byteOf(state: number, { length }: Uint8Array): number {
  return Math.imul(state >>> 16, length) >>> 16;
}

function bitOf(state: number): number {
  return 1 << ((state >>> 13) & 7);
}
