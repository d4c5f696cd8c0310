/**
 * Measures test cluster startup: `npm run build && node bench/dist/test-cluster.js [RUNS]`
 *
 * Each run is a separate process, like a test file, and starts two clusters in sequence; the second has a
 * warm JIT. The time runs from startCluster() until the first write is acknowledged. The CPU time
 * distinguishes a busy machine from a slow start.
 */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const RUNS_DEFAULT = 20;
const ONE_RUN = 'one-run';

type Run = Readonly<Record<string, number>>;

const cpuMs = () => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
};

async function run(): Promise<Run> {
  const [startedMs, startedCpuMs] = [performance.now(), cpuMs()];
  const { startCluster } = await import('@mendlog/testing');
  const times: Record<string, number> = { import: performance.now() - startedMs };
  times['import, CPU'] = cpuMs() - startedCpuMs;
  for (const name of ['first cluster', 'second cluster']) {
    const [calledMs, calledCpuMs] = [performance.now(), cpuMs()];
    const cluster = await startCluster();
    await cluster.client.partition('visits').append('/');
    times[name] = performance.now() - calledMs;
    times[`${name}, CPU`] = cpuMs() - calledCpuMs;
    await cluster.close();
    times[`${name}, closed`] = performance.now() - calledMs - times[name];
  }
  return times;
}

function report(runs: readonly Run[]): void {
  const rows = Object.keys(runs[0] ?? {}).map((name) => {
    const sorted = runs.map((one) => Math.round(one[name] ?? 0)).sort((a, b) => a - b);
    return [name, { median: sorted[sorted.length >> 1], lowest: sorted[0], highest: sorted.at(-1) }];
  });
  console.log(`ms, ${runs.length} runs`);
  console.table(Object.fromEntries(rows));
}

if (process.argv[2] === ONE_RUN) {
  console.log(JSON.stringify(await run()));
} else {
  const count = Number(process.argv[2] ?? RUNS_DEFAULT);
  const file = fileURLToPath(import.meta.url);
  report(
    Array.from({ length: count }, () =>
      JSON.parse(execFileSync(process.execPath, [file, ONE_RUN], { encoding: 'utf8' })),
    ),
  );
}
