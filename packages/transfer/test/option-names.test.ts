// Every public function refuses an unknown option, before it uses any other argument.
import { expect, test } from 'vitest';
import * as transfer from '../src/index.ts';
import * as backup from '../src/offline/index.ts';

const functions = { ...transfer, ...backup };
/** The position of the options, where they are not the last required argument. */
const OPTIONAL_AT: Record<string, number> = {
  exportFromCluster: 2,
  exportPartition: 2,
  findUnreadable: 2,
  importIntoCluster: 2,
  importPartition: 2,
};

async function call(name: string, options: object): Promise<unknown> {
  const target = Reflect.get(functions, name);
  const result = target(...Array(OPTIONAL_AT[name] ?? target.length - 1).fill('app'), options);
  return await (result.next?.() ?? result);
}

test.each(Object.keys(functions))('options: %s refuses an unknown one', async (name) => {
  await expect(call(name, { dryrun: true })).rejects.toMatchObject({
    code: 'BAD_REQUEST',
    message: expect.stringContaining(`${name} has no option dryrun`),
  });
});

test.each([
  ['listBackups', 's3'],
  ['mirror', 's3'],
  ['mirror', 'kafka'],
])('options: %s refuses an unknown one in %s', async (name, group) => {
  await expect(call(name, { [group]: { ssl: true } })).rejects.toThrow(`${group} has no option ssl`);
});
