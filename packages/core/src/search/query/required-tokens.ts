/** The tokens that every match of a query contains, by which a search skips blocks. */

export type RequiredTokens =
  /** The hash of one token. */
  | number
  /** `all` without operands requires nothing. */
  | { readonly kind: 'all' | 'any'; readonly operands: readonly RequiredTokens[] };

/** False if no record can match that has only tokens for which `mayHave` holds. */
export function mayMatch(required: RequiredTokens, mayHave: (hash: number) => boolean): boolean {
  if (typeof required === 'number') return mayHave(required);
  const decisive = required.kind === 'any';
  for (const operand of required.operands) if (mayMatch(operand, mayHave) === decisive) return decisive;
  return !decisive;
}
