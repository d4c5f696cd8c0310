// Model test of `mendlog ship`: the shipped lines are compared with a model of the log files after random appends,
// renames, copies, truncations, gzip, gunzip, links, outages, restarts and kills.
import { join } from 'node:path';
import { Seeded } from '@mendlog/engine/conformance';
import { replay, SEED, scaled } from '@mendlog/test-support/seed';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterEach, expect, test, vi } from 'vitest';
import { BANNER, RandomLogs } from './support/random-logs.ts';
import { SteppedShipper, type Stored } from './support/stepped-shipper.ts';

afterEach(() => void vi.restoreAllMocks());

/** In these, an archive is unpacked to a path that looks like that of a live log. */
const RARE_SEEDS = [1235, 1347];
const SEEDS = [...RARE_SEEDS, ...Array.from({ length: scaled(25) }, (_, i) => SEED + i)];
const generationOf = (line: string): string => line.split(' ', 2).join(' ');

test.each(SEEDS.flatMap((seed) => [true, false].map((once) => [seed, once] as const)))(
  'ship: each line is stored once, or its file is named in a report (seed=%i, once=%s)',
  async (seed, once) => {
    using folder = temporaryFolder();
    let [stderr, nowMs] = ['', 0];
    vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
    vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
      stderr += text;
      return true;
    });
    const random = new Seeded(seed);
    const logs = new RandomLogs(folder.path, random);
    const pattern = join(folder.path, random.of(['*.log', '*']));
    const start = () => new SteppedShipper('{name}', [pattern], join(folder.path, 'state'), { once });
    let shipper = start();
    const [stored, killed]: [Stored[], Stored[]] = [[], []];
    /** The names under which each line existed at a scan. Nothing can know of a line that never did. */
    const visible = new Map<string, Set<string>>();
    const scan = async (): Promise<boolean> => {
      logs.steps.push('scan');
      nowMs += 1000;
      for (const [name, lines] of logs.files)
        for (const line of lines) visible.set(line, (visible.get(line) ?? new Set<string>()).add(name));
      await shipper.scan();
      return true;
    };
    const send = async (): Promise<void> => {
      logs.steps.push('send');
      stored.push(...(await shipper.send(random.percent(50) ? scan : undefined)));
    };
    const restart = async (): Promise<void> => {
      if (random.percent(30)) killed.push(...(await shipper.send(async () => false)));
      logs.steps.push('stop');
      shipper[Symbol.dispose]();
      for (let i = random.below(6); i > 0; i--) logs.change();
      shipper = start();
      await scan();
    };
    const steps: [() => unknown, number][] = [
      [() => logs.change(), 5],
      [scan, 2],
      [send, 2],
      [restart, 1],
    ];

    await scan();
    for (let i = 0; i < 50; i++) await random.weighted(steps)();
    for (let i = 0; i < 2 || (i < 30 && !shipper.tracker.isCaughtUp); i++) await scan().then(send);
    const { isCaughtUp } = shipper.tracker;
    shipper[Symbol.dispose]();

    const lines = stored.map(({ line }) => line);
    const arrived = new Set([...lines, ...killed.map(({ line }) => line)]);
    const remaining = new Set([...logs.files.values()].flat());
    // A report names the file that the shipper followed, which may have been deleted before a scan saw its last lines.
    const isReported = (line: string): boolean =>
      [...visible]
        .filter(([other]) => generationOf(other) === generationOf(line))
        .flatMap(([, names]) => [...names])
        .some((name) => stderr.includes(`possible loss: ${join(folder.path, name)} `));
    const missing = [...visible.keys()].filter((line) => !arrived.has(line));
    const incomplete = new Set(missing.filter((line) => line !== BANNER).map(generationOf));
    const own = lines.filter((line) => line !== BANNER);
    const numberOf = (line: string): number => Number(line.split(' ')[2]);
    // Without `once`, a file's last line waits for a stack trace, so other files' lines may come between it and its banner.
    const lacksBanner = (i: number): boolean => {
      if (once) return lines[i - 1] !== BANNER;
      const before = lines.slice(0, i);
      return (
        before.filter((one) => one === BANNER).length <= before.filter((one) => one.endsWith('below')).length
      );
    };
    const faults = {
      repeated: own.filter((line, i) => own.indexOf(line) !== i),
      lost: missing.filter((line) => remaining.has(line) || !isReported(line)),
      'without a report of its own': [...incomplete].slice(stderr.split('possible loss:').length - 1),
      'without its banner': lines.filter((line, i) => line.endsWith('below') && lacksBanner(i)),
      reordered: own.filter((line, i) =>
        own
          .slice(i)
          .some((later) => generationOf(later) === generationOf(line) && numberOf(later) < numberOf(line)),
      ),
      misplaced: stored.flatMap(({ line, partition }) => {
        const log = line.slice(0, 3);
        return line === BANNER || partition === log || !visible.get(line)?.has(`${log}.log`) ? [] : line;
      }),
    };
    const found = Object.entries(faults).flatMap(([kind, of]) =>
      of.map((line) => `${kind}: ${line.slice(0, 12)}`),
    );
    const story = `${replay('ship-model', seed)}\n${pattern}: ${logs.steps.join('; ')}\n${stderr}`;
    expect([found, isCaughtUp], story).toEqual([[], true]);
  },
);
