/** The tokens (indexed words) that every match of a query contains. A search skips the blocks that lack them. */

export type RequiredTokens =
  /** The hash of one token. */
  | number
  /** All of the operands, or any one of them. `all` without operands requires nothing. */
  | { readonly kind: 'all' | 'any'; readonly operands: readonly RequiredTokens[] };

/**
 * Returns the blocks in which a record may match. `withToken` narrows a list of blocks to those that may contain a
 * token.
 */
export function candidatesFor<Block>(
  required: RequiredTokens,
  blocks: readonly Block[],
  withToken: (hash: number, blocks: readonly Block[]) => readonly Block[],
): readonly Block[] {
  if (blocks.length === 0) return blocks;
  if (typeof required === 'number') return withToken(required, blocks);
  if (required.kind === 'all') {
    let left = blocks;
    for (const operand of required.operands) left = candidatesFor(operand, left, withToken);
    return left;
  }
  const kept = new Set(required.operands.flatMap((operand) => candidatesFor(operand, blocks, withToken)));
  return blocks.filter((block) => kept.has(block));
}
