// Runs every example in the CLI help, verbatim, against a real cluster.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createNode } from '@mendlog/node';
import { runBash } from '@mendlog/test-support/command';
import { Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import type { Command, Option } from 'commander';
import { expect, test } from 'vitest';
import { addClusterCommands } from '../src/flags/cluster-commands.ts';
import { MendlogCommand } from '../src/flags/mendlog-command.ts';
import { addShipCommand } from '../src/flags/ship-flags.ts';
import { addTransferCommands } from '../src/flags/transfer-flags.ts';

const TIMEOUT_MS = 240_000;

/** Returns the examples of each leaf command, in the order of the help. */
function examplesBelow(command: Command): string[][] {
  if (command.commands.length > 0) return command.commands.flatMap(examplesBelow);
  let help = '';
  command.configureOutput({
    writeOut: (text) => {
      help += text;
    },
  });
  command.outputHelp();
  return [help.split('\nExamples:\n')[1]?.trimEnd().split('\n') ?? []];
}

/** The example before has paused repair, so the job stays pending. */
async function queueJob(url: string): Promise<string> {
  const response = await fetch(`${url}/api/coordinator/trigger`, {
    method: 'POST',
    body: '{"partitionId":"logs"}',
  });
  return JSON.parse(await response.text()).jobIds[0];
}

/** A node reports a loss if it cannot read its record of them. */
async function causeLoss(nodes: Nodes, folder: string): Promise<string> {
  await nodes.end('node3');
  writeFileSync(join(folder, 'node3/losses.json'), '');
  await nodes.startAlone('node3');
  const healthOf = async (url: string) => JSON.parse(await (await fetch(`${url}/api/health`)).text());
  for (const url of Object.values(nodes.urls))
    await expect
      .poll(() => healthOf(url), { timeout: 30_000 })
      .toMatchObject({ losses: [{}], nodes: Array(3).fill({ status: 'UP' }) });
  return (await healthOf(nodes.urls.node2)).losses[0].id;
}

test('help: a group lists the options of its default command, and its other commands do not', () => {
  const program = new MendlogCommand('mendlog');
  addClusterCommands(program);
  const jobs = program.commands.find((command) => command.name() === 'jobs');
  expect(jobs?.helpInformation()).toContain('--status');
  const listing = jobs?.commands.filter((command) => command.helpInformation().includes('--status'));
  expect(listing?.map((command) => command.name())).toEqual(['list']);
});

test('help: every command with --yes takes -y', () => {
  const program = new MendlogCommand('mendlog');
  addClusterCommands(program);
  addTransferCommands(program);
  const below = (command: Command): Option[] => [...command.options, ...command.commands.flatMap(below)];
  const flags = below(program).flatMap(({ long, flags }) => (long === '--yes' ? flags : []));
  expect(new Set(flags)).toEqual(new Set(['-y, --yes']));
});

test(
  'help: the examples work when run in order',
  async () => {
    const program = new MendlogCommand('mendlog');
    addClusterCommands(program);
    addShipCommand(program);
    const examples = examplesBelow(program);
    // Every command has some.
    expect(examples.filter(({ length }) => length === 0)).toEqual([]);

    using folder = temporaryFolder();
    await using nodes = new Nodes(folder.path, await freeBasePort());
    await nodes.start();
    writeFileSync(join(folder.path, 'app.log'), 'started\nended\n');
    writeFileSync(join(folder.path, 'secret'), 'a secret for the examples of the help');
    const waiting = (id: string) =>
      createNode({ id, dataDir: join(folder.path, id), listen: '127.0.0.1:0', join: nodes.urls.node1 });
    await using _node4 = await waiting('node4');
    await using _node5 = await waiting('node5');
    const env = { MENDLOG_CLUSTER: nodes.urls.node2 };
    // Commands that follow a partition exit only on Ctrl-C.
    for (const example of examples.flat().filter((line) => !line.includes(' -f '))) {
      const jobId = example.includes('jobs cancel') ? await queueJob(nodes.urls.node1) : '';
      const lossId = example.includes('losses acknowledge') ? await causeLoss(nodes, folder.path) : '';
      const prepare = async (script: string) =>
        (await runBash(script, { env, cwd: folder.path })).stdout.trim();
      const version = example.includes('--record') ? await prepare('mendlog append logs mistake') : '';
      if (example.includes('--backups')) await prepare('mendlog backup --to ./backups');
      const line = example
        .replace(/(?<=--record )\S+/, version)
        .replace(/(?<=losses acknowledge ).*/, lossId)
        .replace('http://127.0.0.1:8080', nodes.urls.node1)
        .replace(/(?<=jobs cancel ).*/, jobId);
      expect(await runBash(line, { env, cwd: folder.path }), line).toMatchObject({ status: 0 });
    }
  },
  TIMEOUT_MS,
);
