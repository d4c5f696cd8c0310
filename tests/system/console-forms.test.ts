// The console's forms keep what is typed, send only what was changed, and ask before they delete or lock out.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { expectAccessible, openPage } from './support/console.ts';
import {
  browser,
  button,
  entries,
  expectIds,
  heading,
  node,
  open,
  range,
  request,
  texts,
  useConsoleNode,
  write,
} from './support/console-node.ts';
import { startNginx } from './support/nginx.ts';

const SECRET = 'a secret for the forms of the console';
const DAY_MS = 86_400_000;

useConsoleNode();

const property = (page: Page, term: string) => texts(page, `dt:text-is("${term}") + dd`);
const inDialog = (page: Page, name: string) =>
  page.getByRole('dialog').getByRole('button', { name, exact: true });

/** A page that may log failed requests, which the browser counts as errors. */
async function openFailing(address: string, options = {}) {
  const context = await browser.newContext(options);
  const page = await context.newPage();
  await page.goto(address);
  return Object.assign(page, { [Symbol.asyncDispose]: () => context.close() });
}

async function signIn(page: Page, token: string): Promise<void> {
  await page.getByLabel('Access token').fill(token);
  await button(page, 'Sign in').click();
}

async function closedNode(options = {}) {
  const stack = new AsyncDisposableStack();
  const dataDir = stack.use(temporaryFolder()).path;
  const { url } = stack.use(await createNode({ dataDir, listen: '127.0.0.1:0', secret: SECRET, ...options }));
  return Object.assign(stack, { url, owner: stack.use(createClient({ nodes: [url], secret: SECRET })) });
}

describe('console: polling', { timeout: 120_000 }, () => {
  test('every input of every page keeps what is typed slowly while records are written', async () => {
    const TEXT = 'customer-1042-of-the-north';
    await using closed = await closedNode();
    const { token } = await closed.owner.createToken('all', {
      read: ['*'],
      administer: ['*'],
      observe: true,
    });
    const orders = closed.owner.partition('orders');
    await orders.put(TEXT, 'the right record');
    await orders.put('north', 'the wrong record');
    // Each keystroke writes a record, and the whole text takes longer than any input's page takes to poll.
    const type = async (page: Page, index: number) => {
      const input = page.locator(':is(dialog, main:not(:has(dialog))) input:not([type=checkbox])').nth(index);
      const isTime = (await input.getAttribute('type')) === 'datetime-local';
      await input.fill('');
      await input.focus();
      for (const key of isTime ? '01052026101112P' : TEXT)
        await Promise.all([page.keyboard.press(key, { delay: isTime ? 250 : 150 }), orders.append(key)]);
      expect(await input.inputValue(), await input.evaluate((one) => one.outerHTML)).toBe(
        isTime ? '2026-01-05T22:11:12' : TEXT,
      );
    };
    const places: [hash: string | undefined, dialog: string | undefined, inputs: number][] = [
      [undefined, undefined, 1],
      ['cluster', undefined, 0],
      ['healing', undefined, 0],
      ['partitions', undefined, 1],
      ['partitions', 'Create', 3],
      ['partitions/orders', undefined, 3],
      ['partitions/orders', 'Options', 2],
      ['partitions/orders', 'Trim', 1],
      ['partitions/orders', 'Drop', 1],
      ['search?follow=1&from=2h', undefined, 5],
      ['access', 'Create', 4],
    ];
    await Promise.all(
      places.map(async ([hash, dialog, inputs]) => {
        await using page = await openFailing(`${closed.url}/#/${hash ?? ''}`, { locale: 'en-US' });
        if (hash !== undefined) await signIn(page, token);
        if (dialog) await button(page, dialog).click();
        await page
          .locator(hash ? '.card' : 'form')
          .first()
          .waitFor();
        await expect
          .poll(
            () => page.locator(':is(dialog, main:not(:has(dialog))) input:not([type=checkbox])').count(),
            {
              timeout: 30_000,
            },
          )
          .toBe(inputs);
        for (let index = 0; index < inputs; index++) await type(page, index);
        if (hash === 'partitions/orders' && !dialog) await page.getByText('the right record').waitFor();
      }),
    );
  });

  test('a query that is not submitted yet survives a pause, a column and another view', async () => {
    await using page = await open('search?partition=api&follow=1');
    await page.getByLabel('Query').fill('half a tho');
    await page.keyboard.press('Escape');
    await button(page, 'Follow').click();
    await page
      .getByLabel('Show msg as a column')
      .or(page.getByLabel('Show level as a column'))
      .first()
      .click();
    await page.getByRole('link', { name: 'Patterns' }).click();
    await page.getByLabel('Patterns of').waitFor();
    expect(await page.getByLabel('Query').inputValue()).toBe('half a tho');
  });

  test('the list shows a first partition, and its page drops what is trimmed or dropped elsewhere', async () => {
    using folder = temporaryFolder();
    await using empty = await createNode({ dataDir: folder.path, listen: '127.0.0.1:0' });
    await using client = createClient({ nodes: [empty.url] });
    await using page = await openPage(browser, `${empty.url}/#/partitions`);
    await page.getByText('No partitions yet.').waitFor();
    const first = client.partition('first');
    await first.appendAll(entries(1, 4));
    await page.getByRole('link', { name: 'first' }).click();
    await expectIds(page, [4, 3, 2, 1]);
    await button(page, 'Pause').click();
    await first.trim(2);
    await expectIds(page, [4, 3]);
    await first.drop();
    await expectIds(page, []);
    await property(page, 'Records').toEqual([]);
  });

  test('an address with a stray percent sign names the mistake', async () => {
    await using page = await open('partitions/100%');
    await page.getByText('Name: a partition name must have').first().waitFor();
    expect(await page.title()).toBe('100% - Mendlog');
  });
});

describe('console: retention', { timeout: 60_000 }, () => {
  test('saving one option leaves the others as somebody else has changed them', async () => {
    await using client = createClient({ nodes: [node.url] });
    await client.createPartition('shared', { retention: { maxAgeMs: DAY_MS, maxRecords: 50 } });
    await using page = await open('partitions/shared');
    await button(page, 'Options').click();
    await client.partition('shared').update({ retention: { maxAgeMs: 2.5 * DAY_MS, maxRecords: null } });
    await page.getByLabel('Consistency').selectOption('ONE');
    await button(page, 'Save').click();
    await property(page, 'Consistency').toEqual(['ONE']);
    await property(page, 'Retention').toEqual(['2.5 days']);
    expect((await client.partition('shared').details())?.retention).toEqual({ maxAgeMs: 2.5 * DAY_MS });
  });

  test('text that is no limit is refused under its label, and a limit that deletes records asks first', async () => {
    await using client = createClient({ nodes: [node.url] });
    await write('kept', entries(1, 30));
    await using page = await open('partitions/kept');
    await button(page, 'Options').click();
    const mistakes = {
      'Retention (days)': ['7-14', '0', '2,5', '1e3'],
      'Retention (records)': ['0', '1.000', '-1'],
    };
    for (const [label, typed] of Object.entries(mistakes))
      for (const text of typed) {
        await page.getByLabel(label).fill(text);
        await button(page, 'Save').click();
        await page.getByText(`${label} must be`).waitFor();
        await page.getByLabel(label).fill('');
        await texts(page, 'dialog [role=alert]').toEqual([]);
      }
    await page.getByLabel('Retention (records)').fill('10');
    await button(page, 'Save').click();
    await page.getByText('Of 30 records, up to about 20 will be permanently deleted now.').waitFor();
    await expectAccessible(page);
    await page.getByLabel('Retention (records)').fill('12');
    await button(page, 'Save').click();
    await page.getByText('up to about 18').waitFor();
    expect((await client.partition('kept').details())?.retention).toBeUndefined();
    await button(page, 'Change the retention').click();
    await property(page, 'Retention').toEqual(['12 records']);
  });

  test('a consumer is named before it misses records, and marked once it has', async () => {
    await using client = createClient({ nodes: [node.url] });
    await client.consumers.reset('consumed', 'billing', { to: 'start' });
    await write('consumed', entries(1, 25));
    await client.consumers.reset('consumed', 'mailer', { to: 'end' });
    await write('consumed', entries(26, 30));
    await using page = await open('partitions/consumed');
    await texts(page, 'tbody .number').toEqual(['30', '5']);
    const warning = (records: number) =>
      `The consumer billing is behind, and may miss up to ${records} records.`;
    await button(page, 'Trim').click();
    await page.getByLabel('Last id').fill('25');
    await texts(page, 'dialog [role=alert]').toEqual([warning(25)]);
    await inDialog(page, 'Close').click();
    await button(page, 'Options').click();
    await page.getByLabel('Retention (records)').fill('10');
    await button(page, 'Save').click();
    await texts(page, 'dialog [role=alert] p').toEqual([expect.stringContaining('about 20'), warning(20)]);
    await button(page, 'Change the retention').click();
    await texts(page, 'tbody .badge.bad').toEqual(['missed up to 20 records']);
    await expectAccessible(page);
  });

  test('a stopped consumer of a pattern is marked in a partition that is newer than its last run', async () => {
    await using client = createClient({ nodes: [node.url] });
    const stop = new AbortController();
    const options = { signal: stop.signal, onCaughtUp: () => stop.abort() };
    await client.consumeEach('later-*', 'totals', () => {}, options);
    await write('later-1', entries(1, 5));
    await client.partition('later-1').trim(3);
    await using page = await open('partitions/later-1');
    await texts(page, 'tbody .badge.bad').toEqual(['missed up to 3 records']);
  });

  test('a token that cannot read is told that the old records cannot be counted', async () => {
    await using closed = await closedNode();
    await closed.owner.partition('young').appendAll(entries(1, 30));
    const { token } = await closed.owner.createToken('admin', { administer: ['*'] });
    await using page = await openFailing(`${closed.url}/#/partitions/young`);
    await signIn(page, token);
    await button(page, 'Options').click();
    await page.getByLabel('Retention (days)').fill('30');
    await button(page, 'Save').click();
    await texts(page, 'dialog [role=alert] p').toEqual([
      expect.stringMatching(/^Any records older than 30 days .* cannot be counted: .* to read/),
    ]);
    await button(page, 'Change the retention').click();
    await property(page, 'Retention').toEqual(['30 days']);
  });

  test('a partition shows its rule, and asks before it leaves or rejoins it', async () => {
    await using client = createClient({ nodes: [node.url] });
    await client.retention.set('ruled*', { maxAgeMs: 14 * DAY_MS, maxTotalBytes: 2 ** 30 });
    await write('ruled-1', ['one']);
    const rule = 'the rule for ruled*: 14 days, 1 GiB for all its partitions';
    await using page = await open('partitions/ruled-1');
    await property(page, 'Retention').toEqual([rule]);
    for (const [days, question, shown] of [
      ['30', 'no longer follows', '30 days'],
      ['', 'it follows', rule],
    ] as const) {
      await button(page, 'Options').click();
      await page.getByLabel('Retention (days)').fill(days);
      await button(page, 'Save').click();
      await page.getByText(`${question} ${rule}.`).waitFor();
      await button(page, 'Change the retention').click();
      await property(page, 'Retention').toEqual([shown]);
    }
  });
});

describe('console: tokens', { timeout: 60_000 }, () => {
  test('revoking names what else it revokes, and a revoked session keeps nothing', async () => {
    await using closed = await closedNode();
    await closed.owner.partition('team-log').append('for the team');
    const grants = { read: ['team*'], administer: ['team*'] };
    const lead = await closed.owner.createToken('lead', grants);
    await using leader = createClient({ nodes: [closed.url], token: lead.token });
    const deputy = await leader.createToken('deputy', grants);
    await using second = createClient({ nodes: [closed.url], token: deputy.token });
    await second.createToken('intern', grants);
    await leader.createToken('script', grants);

    await using other = await openFailing(`${closed.url}/#/search?query=team`);
    await signIn(other, deputy.token);
    await other.getByText('for the').waitFor();
    expect(await other.evaluate(() => JSON.stringify(localStorage))).toContain('team');
    await using page = await openFailing(`${closed.url}/#/access`);
    await signIn(page, lead.token);
    await button(page, 'Revoke deputy').click();
    await page.getByText('It also revokes 1 token issued from it: intern.').waitFor();
    expect((await closed.owner.tokens()).map(({ state }) => state)).toEqual(Array(4).fill('valid'));
    await expectAccessible(page);
    await button(page, 'Revoke token').click();
    await page.getByRole('row', { name: /^intern .* revoked/ }).waitFor();

    await other.getByText('is revoked').waitFor();
    await other.getByLabel('Access token').waitFor();
    expect(await other.evaluate(() => JSON.stringify([localStorage, sessionStorage]))).not.toMatch(
      /team|mendlog_/,
    );

    await button(page, 'Revoke lead').click();
    await page.getByText('It also revokes 1 token issued from it: script.').waitFor();
    await page.getByText('You are signed in with this token').waitFor();
    await button(page, 'Revoke token').click();
    await page.getByLabel('Access token').waitFor();
  });

  test("a failure of an application's login hook signs nobody out", async () => {
    let isFailing = false;
    // Such a mount closes the port of its node, so the shared one cannot be used.
    using folder = temporaryFolder();
    await using own = await createNode({ dataDir: folder.path, listen: '127.0.0.1:0' });
    const handler = own.handler('/logs', {
      authorize: () => (isFailing ? Promise.reject(new Error('no database')) : { name: 'ann', read: ['*'] }),
    });
    await using server = createServer((request, response) => handler(request, response));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await using page = await openFailing(
      `http://127.0.0.1:${(server.address() as AddressInfo).port}/logs/#/search`,
    );
    await page.getByLabel('Query').fill('half a tho');
    isFailing = true;
    await page.getByText('UNAUTHORIZED').first().waitFor();
    isFailing = false;
    await page.getByText('All up').waitFor();
    expect(await page.getByLabel('Query').inputValue()).toBe('half a tho');
  });

  test('a shortened token is refused, and a team creates its own partitions and tokens', async () => {
    await using closed = await closedNode();
    const { token } = await closed.owner.createToken('team', { read: ['team*'], administer: ['team*'] });
    await using page = await openFailing(`${closed.url}/#/partitions`);
    await signIn(page, `${token.slice(0, 20)}…`);
    await page.getByText('A token cannot contain “…”.').waitFor();
    await signIn(page, ` ${token} `);
    await button(page, 'Create').click();
    await page.getByLabel('Name').fill('team a');
    await inDialog(page, 'Create').click();
    await page.getByText('Name: a partition name must have').waitFor();
    await page.getByLabel('Name').fill('team-a');
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'team-a' }).waitFor();

    await page.getByRole('link', { name: 'Access' }).click();
    await button(page, 'Create').click();
    await page.getByLabel('Name', { exact: true }).fill('reader');
    for (const [label, text, message, corrected] of [
      ['Partitions', 'te*am', 'Partitions: expected a partition name', 'team-a'],
      ['Expires after', '7-14', 'The lifetime must be', ''],
      ['Expires after', '400', 'The token must expire by', '2.5'],
    ] as const) {
      await page.getByRole('textbox', { name: new RegExp(`^${label}`) }).fill(text);
      await inDialog(page, 'Create').click();
      await page.getByText(message).waitFor();
      await page.getByRole('textbox', { name: new RegExp(`^${label}`) }).fill(corrected);
    }
    await inDialog(page, 'Create').click();
    await page.getByText('it is shown only once').waitFor();
    const { createdAt, expiresAt } =
      (await closed.owner.tokens()).find(({ name }) => name === 'reader') ?? {};
    expect((Number(new Date(expiresAt ?? 0)) - Number(new Date(createdAt ?? 0))) / DAY_MS).toBeCloseTo(2.5);
  });
});

describe('console: mistakes in forms', { timeout: 60_000 }, () => {
  test('a token needs a name and partitions, and two of one name are told apart', async () => {
    await using closed = await closedNode();
    const { token } = await closed.owner.createToken('lead', { read: ['*'] });
    await using leader = createClient({ nodes: [closed.url], token });
    const old = await leader.createToken('shipper', { read: ['old'] });
    await using page = await openFailing(`${closed.url}/#/access`);
    await signIn(page, token);
    await button(page, 'Create').click();
    await page.getByLabel('Name', { exact: true }).fill('   ');
    await expect.poll(() => inDialog(page, 'Create').isDisabled()).toBe(true);
    await page.getByLabel('Name', { exact: true }).fill(' shipper ');
    const partitions = page.getByRole('textbox', { name: /^Partitions/ });
    await partitions.fill(' , ');
    await partitions.press('Enter');
    await page.getByText('Partitions: enter at least one name, or * for all.').waitFor();
    await partitions.fill('new');
    await partitions.press('Enter');
    await page.getByText('it is shown only once').waitFor();
    await inDialog(page, 'Close').click();

    await page.getByRole('row', { name: new RegExp(`^shipper ${old.id} read old`) }).waitFor();
    await button(page, `Revoke shipper (${old.id})`).click();
    await page
      .getByRole('dialog', { name: `Revoke shipper (${old.id})?` })
      .getByText('read old')
      .waitFor();
    await expectAccessible(page);
    await button(page, 'Revoke token').click();
    await page.getByRole('row', { name: /^shipper .* revoked/ }).waitFor();
    const valid = (await leader.tokens()).filter(({ state }) => state === 'valid');
    expect(valid.map(({ name, read }) => `${name} ${read}`).sort()).toEqual(['lead *', 'shipper new']);
  });

  test('a partition cannot get a reserved name', async () => {
    await using page = await open('partitions');
    await button(page, 'Create').click();
    await page.getByLabel('Name').fill('__mendlog.x');
    await page.keyboard.press('Enter');
    await page.getByText('Name: names that start with __mendlog. are reserved.').waitFor();
  });

  test('a space separates the partitions of a search', async () => {
    for (const name of ['app', 'live', 'applive']) await write(name, [`in ${name}`]);
    await using page = await open('search?partition=api');
    await page.getByLabel('Partitions').fill('app liv');
    await texts(page, '[role=option] .value').toEqual(['applive', 'live']);
    await page.keyboard.type('e\n');
    await heading(page, '2 records, 2 partitions');
    expect(await page.getByLabel('Partitions').inputValue()).toBe('app,live');
    await using linked = await open('search?partition=app+live');
    await heading(linked, '2 records, 2 partitions');
  });

  test("a value's count is what its filter finds, also in arrays, objects and other spellings", async () => {
    // These are too long to be counted in one request.
    const long = range(1, 5).map((i) => `${i}${'語'.repeat(400)}`);
    const values = [7, 7, '007', [7, 8], { id: 7 }, ...long, [long[4]]];
    await write(
      'mixed',
      values.map((user) => JSON.stringify({ user })),
    );
    await using page = await open('search?partition=mixed');
    await button(page, 'user').click();
    await texts(page, '[aria-label="Values of user"] li > .hint').toEqual(['5', '2', ...Array(7).fill('1')]);
    await button(page, 'Filter by user:=7').click();
    await heading(page, '5 records');
  });

  test('Enter trims and drops, but only once the name is confirmed', async () => {
    await write('entered', entries(1, 4));
    await using page = await open('partitions/entered');
    await button(page, 'Trim').click();
    await page.getByLabel('Last id').fill('2');
    await page.keyboard.press('Enter');
    await expectIds(page, [4, 3]);
    await button(page, 'Drop').click();
    await page.getByLabel('Type the partition name').pressSequentially('enter\ne');
    await property(page, 'Trimmed up to').toEqual(['2']);
    await page.keyboard.type('d\n');
    await page.waitForURL(/#\/partitions$/);
  });

  test.for(['', 'entry'])(
    'no older records are offered after a trim or drop (search: "%s")',
    async (text) => {
      await using client = createClient({ nodes: [node.url] });
      const partition = client.partition(`older-${text}`);
      await partition.appendAll(entries(1, 150));
      await using page = await open(`partitions/older-${text}`);
      await page.getByLabel('Search for records').fill(text);
      await page
        .locator(text ? '.records mark' : '.records summary')
        .first()
        .waitFor();
      await button(page, 'Load older ones').waitFor();
      await (text ? partition.drop() : partition.trim(148));
      await expectIds(page, text ? [] : [150, 149]);
      await button(page, 'Load older ones').waitFor({ state: 'detached' });
    },
  );

  test('the longest names push nothing out of view', async () => {
    await using closed = await closedNode();
    const name = 'w'.repeat(200);
    const { token } = await closed.owner.createToken(name, {
      read: [name],
      administer: [name],
      observe: true,
    });
    await closed.owner.partition(name).append('one');
    await closed.owner.consumers.reset(name, name.slice(0, 100), { to: 'start' });
    await using page = await openFailing(`${closed.url}/#/cluster`);
    await signIn(page, token);
    for (const [hash, shown, dialog] of [
      ['partitions', 'tbody th'],
      ['healing', 'tbody th'],
      ['search', '.line .partition'],
      ['access', 'tbody th', `Revoke ${name}`],
      [`partitions/${name}`, 'tbody th', 'Trim'],
    ] as const) {
      await page.goto(`${closed.url}/#/${hash}`);
      await page.locator(`nav [aria-current=page][href="#/${hash.split('/')[0]}"]`).waitFor();
      await page.locator(shown, { hasText: 'www' }).first().waitFor();
      if (dialog) await button(page, dialog).click();
      const overflowing = await page
        .locator('html, .card, .wide, dialog')
        .evaluateAll((all) =>
          all
            .filter((one) => one.scrollWidth > one.clientWidth)
            .map((one) => `${one.tagName}.${one.className}`),
        );
      expect(overflowing, hash).toEqual([]);
    }
  });
});

test("console: over HTTPS behind the manual's nginx, a tenant signs in, follows and saves", {
  timeout: 60_000,
}, async () => {
  using folder = temporaryFolder();
  const certify = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=127.0.0.1 -keyout key.pem -out cert.pem';
  execFileSync('openssl', certify.split(' '), { cwd: folder.path, stdio: 'pipe' });
  const listen = `127.0.0.1:${await freeBasePort()}`;
  const manual = readFileSync(join(import.meta.dirname, '../../docs/access.md'), 'utf8');
  const location = (/```nginx\n(.+?)```/s.exec(manual)?.[1] ?? '').replace('127.0.0.1:8081', listen);
  await using nginx = await startNginx(
    `ssl_certificate ${folder.path}/cert.pem; ssl_certificate_key ${folder.path}/key.pem; ${location}`,
    'ssl',
  );
  const http = { allowedOrigins: [nginx.url], trustedProxies: ['127.0.0.1'] };
  await using closed = await closedNode({ listen, http });
  const { token } = await closed.owner.createToken('tenant', { read: ['*'], prefix: 'acme.' });
  const shop = closed.owner.partition('acme.shop');
  await shop.append(JSON.parse(request(20)));

  await using page = await openFailing(`${nginx.url}/#/search?follow=1`, { ignoreHTTPSErrors: true });
  await signIn(page, token);
  await page.getByText('The latest arrival is at the top.').waitFor();
  await closed.owner.partition('other.shop').append('of another tenant');
  await shop.append(JSON.parse(request(11)));
  await texts(page, '.line .message .value').toEqual(['done r11', 'payment failed r20']);
  await texts(page, '.line .partition').toEqual(['shop', 'shop']);
  await heading(page, '2 records');
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    button(page, 'Download records').click(),
  ]);
  expect(readFileSync(await download.path(), 'utf8')).toBe(`${request(20)}\n${request(11)}\n`);

  await page.getByRole('link', { name: 'Partitions' }).click();
  await page.getByRole('link', { name: 'shop' }).click();
  await page.getByText('New records appear as they arrive.').waitFor();
  await property(page, 'Retention').toEqual(['any rule that covers your whole tenant']);
  await shop.append('pushed');
  await expectIds(page, [3, 2, 1]);
});
