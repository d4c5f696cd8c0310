/** Measures the throughput of every API on three nodes and a gateway, with values of 200 to 256 bytes at QUORUM. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCpuProfile } from 'node:v8';
import { ACCESS_PATHS, type AccessPath } from '../api/access-paths.ts';
import { type Site, startSite } from '../api/site.ts';
import { THIS_CHECKOUT } from '../cluster/checkout.ts';
import { CHECKOUT, COUNT, flag, integer, optional, PATH, PATTERN, SECONDS } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { ratioOf, type Spread, spreadOf, sum } from '../harness/statistics.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { fixed, printTable, type Row } from '../harness/table.ts';
import type { Throughput } from '../load/http-load.ts';

const FLAGS = {
  only: flag(PATTERN, "rows whose names match, such as 'REST|scan'", { default: '' }),
  connections: optional(COUNT, "calls in flight, overriding each row's default"),
  seconds: flag(SECONDS, 'duration of a round', { default: 1, smoke: 0.05 }),
  rounds: flag(COUNT, 'rounds per row', { default: 3, smoke: 1 }),
  warmUp: flag(integer(0), 'discarded rounds before those', { default: 3, smoke: 0 }),
  beside: optional(CHECKOUT, 'interleave with another checkout, and print the ratios'),
  profile: optional(PATH, 'write CPU profiles of the nodes and the client to this folder'),
};
type Options = OptionsOf<typeof FLAGS>;

export default defineSuite(FLAGS, async (run, options) => {
  const { beside, profile } = options;
  const paths = chosenPaths(options);
  if (profile !== undefined) mkdirSync(profile, { recursive: true });
  await using own = await startSite(run, THIS_CHECKOUT, profile);
  await using other = beside === undefined ? undefined : await startSite(run, beside);
  const clientProfile = profile === undefined ? undefined : startCpuProfile();
  const rows: Row[] = [];
  for (const path of paths) {
    run.progress(`${path.name}, ${path.outstanding} in flight ...`);
    const [ours = [], theirs] = await interleave(path, other ? [own, other] : [own], options);
    rows.push(rowOf(path, ours, theirs));
  }
  if (profile && clientProfile) writeFileSync(join(profile, 'client.cpuprofile'), clientProfile.stop());
  printTable('Median and range of the rounds:', rows);
});

/** Returns the median rate of each named row, at its highest load. Throws if a call fails. */
export async function ratesOfPaths(
  run: Run,
  names: readonly string[],
  rounds: Pick<Options, 'seconds' | 'rounds' | 'warmUp'>,
): Promise<number[]> {
  await using site = await startSite(run, THIS_CHECKOUT);
  const rates: number[] = [];
  for (const name of names) {
    run.progress(`${name} ...`);
    const path = ACCESS_PATHS.findLast((one) => one.name === name) as AccessPath;
    const [results = []] = await interleave(path, [site], rounds);
    if (results.some(({ failed }) => failed > 0)) throw new Error(`some calls failed in "${name}"`);
    rates.push(rateOf(results).median);
  }
  return rates;
}

function chosenPaths({ only, connections }: Options): AccessPath[] {
  const paths = ACCESS_PATHS.filter(({ name }) => only.test(name));
  if (paths.length === 0) {
    const names = [...new Set(ACCESS_PATHS.map(({ name }) => name))];
    throw new Error(`no row matches ${only.source}: there are ${names.join('; ')}`);
  }
  if (connections === undefined) return paths;
  return [...new Map(paths.map((path) => [path.name, { ...path, outstanding: connections }])).values()];
}

/** Runs rounds on each site, reversing the order every round. */
async function interleave(
  { measure, outstanding }: AccessPath,
  sites: readonly Site[],
  { seconds, rounds, warmUp }: Pick<Options, 'seconds' | 'rounds' | 'warmUp'>,
): Promise<Throughput[][]> {
  const results = new Map(sites.map((site): [Site, Throughput[]] => [site, []]));
  for (let round = 0; round < warmUp + rounds; round++)
    for (const site of round % 2 === 0 ? sites : sites.toReversed())
      results.get(site)?.push(await measure(site, { outstanding, seconds }));
  return [...results.values()].map((all) => all.slice(warmUp));
}

function rowOf(path: AccessPath, ours: readonly Throughput[], theirs?: readonly Throughput[]): Row {
  const failed = (rounds: readonly Throughput[]): number => sum(rounds.map((round) => round.failed));
  const { ratio, standardError } = ratioOf(ratesOf(ours), ratesOf(theirs ?? []));
  return {
    labels: { call: path.name, 'in flight': path.outstanding },
    samples: ratesOf([...ours, ...(theirs ?? [])]).filter((rate) => rate > 0).length,
    figures: {
      'records/s': rateOf(ours),
      ...(theirs && {
        'the other': rateOf(theirs),
        ratio: fixed(ratio, 2),
        'standard error': standardError && fixed(standardError, 2),
      }),
    },
    notes: { failed: failed(ours), ...(theirs && { 'failed in the other': failed(theirs) }) },
  };
}

function ratesOf(rounds: readonly Throughput[]): number[] {
  return rounds.map(({ perSecond }) => perSecond);
}

/** A round can end before any call does, so a median of zero is no measurement. */
function rateOf(rounds: readonly Throughput[]): Spread {
  const spread = spreadOf(ratesOf(rounds));
  return spread.median > 0 ? spread : spreadOf([]);
}
