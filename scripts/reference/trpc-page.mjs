// The list of tRPC procedures, from their declarations.
import { jsonCalls } from '../../packages/node/src/process/all-calls.ts';
import { blocks, code, prose, table } from './markdown.mjs';

const PERMISSIONS = { nothing: 'none', token: 'any' };

function fieldsOf(input) {
  const { shape = {} } = input.unwrap?.() ?? input;
  return Object.entries(shape)
    .map(([name, field]) => code(field.safeParse(undefined).success ? `${name}?` : name))
    .join(', ');
}

export function trpcPage() {
  return blocks(
    '# tRPC procedures',
    'The [tRPC guide](../trpc.md) shows how to call these. Fields and results mean the same as in [REST](../rest.md), and `?` marks an optional field.',
    Object.entries(jsonCalls).map(([subject, calls]) => [
      `## ${subject}`,
      table(
        ['procedure', 'type', 'permission', 'input', 'purpose'],
        Object.entries(calls).map(([name, { declared }]) => [
          code(`${subject}.${name}`),
          declared.type,
          PERMISSIONS[declared.needs] ?? code(declared.needs),
          fieldsOf(declared.input),
          prose(declared.summary),
        ]),
      ),
    ]),
  );
}
