/** Random values that are the same on every machine. */

export interface SeededValues {
  random(): number;
  below(limit: number): number;
  pick<Item>(items: readonly Item[]): Item | undefined;
  hex(digits: number): string;
}

export function seededValues(): SeededValues {
  let state = 7;
  // The Park-Miller generator.
  const random = (): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  const below = (limit: number): number => Math.floor(random() * limit);
  /** Prefers the first items. */
  const pick = <Item>(items: readonly Item[]): Item | undefined =>
    items[Math.floor(random() ** 2 * items.length)];
  const hex = (digits: number): string =>
    Array.from({ length: digits }, () => below(16).toString(16)).join('');
  return { random, below, pick, hex };
}
