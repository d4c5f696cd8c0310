// A typical first program. scripts/check-packed.mjs compiles and runs it against the package.
import { strict as assert } from 'node:assert';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNode, MendlogError, type MendlogNode } from 'mendlog';

const dataDir = await mkdtemp(join(tmpdir(), 'mendlog-app-'));
await using node: MendlogNode = await createNode({ dataDir });
await using client = node.client();

const greetings = client.partition('greetings');
const { version } = await greetings.append('hello');
const record = await greetings.read(version);
assert.equal(record?.value, 'hello');
await assert.rejects(greetings.append('hello', { consistency: 'THREE' }), MendlogError);
