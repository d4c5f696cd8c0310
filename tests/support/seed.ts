// The source of all randomness in tests. The gate runs seed 1; the shards and `npm run test:long` draw new ones.

function numberOf(name: string, isValid: (value: number) => boolean, rule: string): number {
  const value = Number(process.env[name] || 1);
  if (!isValid(value)) throw new TypeError(`${name} is ${process.env[name]}: expected ${rule}`);
  return value;
}

export const SEED = numberOf(
  'MENDLOG_TEST_SEED',
  (seed) => Number.isInteger(seed) && seed >= 1 && seed < 2 ** 31,
  'a whole number from 1 to 2^31 - 1',
);

const SCALE = numberOf('MENDLOG_TEST_SCALE', (scale) => scale > 0 && scale <= 1000, 'a factor up to 1000');

/** The number of rounds, kills or histories of a random test. */
export function scaled(usual: number): number {
  return Math.ceil(usual * SCALE);
}

/** The command that runs a file again, beginning with this seed. */
export function replay(file: string, seed = SEED): string {
  const scale = SCALE === 1 ? '' : ` MENDLOG_TEST_SCALE=${SCALE}`;
  return `MENDLOG_TEST_SEED=${seed}${scale} npx vitest run ${file}`;
}
