// The console shows and changes a serial partition like any other, in a real Chromium.
import { expect, test } from 'vitest';
import {
  button,
  entries,
  expectIds,
  heading,
  node,
  open,
  useConsoleNode,
  write,
} from './support/console-node.ts';

const NAME = 'orders@serial';

useConsoleNode();

test('console: a serial partition is listed, searched, trimmed and dropped', async () => {
  await write(NAME, entries(1, 3));
  await using search = await open(`search?partition=${NAME}`);
  await heading(search, '3 records');
  await using page = await open('partitions');
  await page.getByRole('link', { name: NAME }).click();
  await expectIds(page, [3, 2, 1]);
  await button(page, 'Trim').click();
  await page.getByLabel('Last id to delete').fill('300');
  await page.getByRole('dialog').getByRole('button', { name: 'Trim' }).click();
  await page.getByText('The last id must be at most 3.').waitFor();
  await page.getByLabel('Last id to delete').fill('1');
  await page.getByRole('dialog').getByRole('button', { name: 'Trim' }).click();
  await page.getByText('Trimmed up to').waitFor();
  await page.goto(page.url().replace('@', '%40'));
  await page.reload();
  await expectIds(page, [3, 2]);
  await button(page, 'Drop').click();
  await page.getByLabel('Type the partition name').fill(NAME);
  await button(page, 'Drop partition').click();
  await page.getByRole('link', { name: 'api' }).waitFor();
  expect((await fetch(`${node.url}/api/read/${NAME}/3`)).status).toBe(404);
});
