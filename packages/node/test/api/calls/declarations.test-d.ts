// Declarations that must not compile. `npm run check` checks this file's types; nothing runs it.
import { z } from 'zod';
import { mutation, query } from '../../../src/api/calls/json-call.ts';
import { mutation as binaryMutation } from '../../../src/protocol/binary-call.ts';

const input = z.object({ partitionId: z.string() });
const policy = { needs: 'administer', route: 'partition', scope: 'partition' } as const;
const call = { summary: '', input, output: input, ...policy };

mutation({ ...call, audit: true });
// @ts-expect-error No audit choice.
mutation(call);

binaryMutation(input, { ...policy, audit: false });
// @ts-expect-error No audit choice.
binaryMutation(input, policy);

const unnamed = { ...call, input: z.object({ name: z.string() }) };
query({ ...unnamed, route: 'any node', scope: 'cluster' });
// @ts-expect-error No partition to route by.
query({ ...unnamed, scope: 'cluster' });
// @ts-expect-error No partition to check.
query({ ...unnamed, route: 'any node' });
