/** Measures the throughput of every API: `npm run bench`. */
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { messageOf } from '@mendlog/core';
import { ClientProfile } from './cluster/client-profile.js';
import { ratioOf } from './cluster/ratio.js';
import { type Answered, hasWrk } from './cluster/wrk.js';
import { DOORS, type Door } from './doors/doors.js';
import { type Site, startSite } from './doors/site.js';

const USAGE = `npm run bench -- [OPTIONS]

Starts three nodes and a gateway, and measures each API with values of 256 bytes, at QUORUM.

  --only PATTERN     rows whose names match, such as 'REST|scan'
  --connections N    calls in flight, overriding each row's default
  --seconds N        duration of a round (1)
  --rounds N         rounds per row (3), after --warm-up N rounds (3)
  --beside CHECKOUT  interleave with another built checkout, and print the ratios
  --profile FOLDER   write CPU profiles of the nodes and of the client`;
const CHECKOUT = fileURLToPath(new URL('../..', import.meta.url));

type Options = ReturnType<typeof readOptions>;

try {
  const options = readOptions();
  if (options.help) console.log(USAGE);
  else await measureAll(chosenPaths(options), options);
} catch (thrown) {
  console.error(`bench: ${messageOf(thrown)}`);
  process.exitCode = 2;
}

function readOptions() {
  const { values } = parseArgs({
    options: {
      only: { type: 'string', default: '' },
      connections: { type: 'string' },
      seconds: { type: 'string' },
      rounds: { type: 'string' },
      'warm-up': { type: 'string' },
      beside: { type: 'string' },
      profile: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  const [connections, seconds = 1, rounds = 3, warmUp = 3] = (
    ['connections', 'seconds', 'rounds', 'warm-up'] as const
  ).map((name) => {
    const text = values[name];
    if (text === undefined) return undefined;
    if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${name} takes a whole number from 1, not ${text}`);
    return Number(text);
  });
  if (values.beside !== undefined && !existsSync(join(values.beside, 'bench/dist')))
    throw new Error(`${values.beside} is not a built checkout: run npm run build there`);
  return { ...values, connections, seconds, rounds, warmUp };
}

function chosenPaths({ only, connections }: Options): Door[] {
  let paths = DOORS.filter(({ name }) => new RegExp(only).test(name));
  if (paths.length === 0)
    throw new Error(
      `no row matches ${only}: there are ${[...new Set(DOORS.map(({ name }) => name))].join('; ')}`,
    );
  const isRest = ({ name }: Door) => name.startsWith('REST');
  if (paths.some(isRest) && !hasWrk()) {
    console.log('Skipping REST: it needs wrk on the PATH.');
    paths = paths.filter((path) => !isRest(path));
  }
  if (connections === undefined) return paths;
  return [...new Map(paths.map((path) => [path.name, { ...path, outstanding: connections }])).values()];
}

async function measureAll(paths: readonly Door[], options: Options): Promise<void> {
  const { beside, profile } = options;
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
  const stopping = new AbortController();
  const { signal } = stopping;
  process.on('SIGINT', () => stopping.abort(new Error('interrupted')));
  const start = (checkout: string, profiles?: string) =>
    startSite(checkout, {
      folder: mkdtempSync(join(folder, 'nodes-')),
      profiles,
      signal,
      onLost: (why) => stopping.abort(why),
    });
  try {
    if (profile !== undefined) mkdirSync(profile, { recursive: true });
    console.log(
      row([
        'way',
        'in flight',
        'a second',
        'lowest',
        'highest',
        'failed',
        ...(beside ? ['beside it', 'failed', 'ratio', 'std. error'] : []),
      ]),
    );
    await using own = await start(CHECKOUT, profile);
    await using other = beside === undefined ? undefined : await start(resolve(beside));
    const clientProfile = new ClientProfile();
    if (profile !== undefined) await clientProfile.start();
    for (const path of paths) {
      const [ours = [], theirs] = await interleave(path, other ? [own, other] : [own], {
        ...options,
        signal,
      });
      console.log(row([path.name, path.outstanding, ...figuresOf(ours, theirs)]));
    }
    if (profile !== undefined) await clientProfile.writeTo(join(profile, 'client.cpuprofile'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Runs interleaved rounds on each site, reversing the order every round. */
async function interleave(
  { run, outstanding }: Door,
  sites: readonly Site[],
  { seconds, rounds, warmUp, signal }: Options & { signal: AbortSignal },
): Promise<Answered[][]> {
  const results = new Map(sites.map((site): [Site, Answered[]] => [site, []]));
  for (let round = 0; round < warmUp + rounds; round++)
    for (const site of round % 2 === 0 ? sites : sites.toReversed()) {
      signal.throwIfAborted();
      results.get(site)?.push(await run(site, { outstanding, seconds }));
    }
  return [...results.values()].map((all) => all.slice(warmUp));
}

function figuresOf(ours: readonly Answered[], theirs: readonly Answered[] | undefined): (number | string)[] {
  const rates = (rounds: readonly Answered[]) => rounds.map(({ perSecond }) => perSecond);
  const median = (rounds: readonly Answered[]) =>
    rates(rounds).sort((a, b) => a - b)[rounds.length >> 1] ?? 0;
  const failed = (rounds: readonly Answered[]) => rounds.reduce((sum, one) => sum + one.failed, 0);
  const own = [median(ours), Math.min(...rates(ours)), Math.max(...rates(ours)), failed(ours)];
  if (theirs === undefined) return own;
  const { more, standardError } = ratioOf(rates(theirs), rates(ours));
  return [
    ...own,
    median(theirs),
    failed(theirs),
    (1 + more).toFixed(2),
    ((1 + more) * standardError).toFixed(2),
  ];
}

function row([name, ...cells]: readonly (number | string)[]): string {
  const texts = cells.map((cell) =>
    typeof cell === 'string' ? cell : Math.round(cell).toLocaleString('en'),
  );
  return String(name).padEnd(27) + texts.map((text) => text.padStart(11)).join('');
}
