// The router's types as an application sees them: from the bundle, with its own tRPC. Nothing runs this file.
import type { TRPCClient, TRPCClientError } from '@trpc/client';
import type { inferRouterInputs } from '@trpc/server';
import type { AppRouter } from 'mendlog';

type Inputs = inferRouterInputs<AppRouter>;

/** The paths of all fields that are `unknown` or `any`. */
type Untyped<T, Path extends string = ''> = unknown extends T
  ? Path
  : T extends Date
    ? never
    : T extends readonly (infer Item)[]
      ? Untyped<Item, Path>
      : T extends object
        ? { [Key in keyof T & string]: Untyped<T[Key], `${Path}.${Key}`> }[keyof T & string]
        : never;

declare const untyped: Untyped<Inputs>;
untyped satisfies never;
'.a.b' satisfies Untyped<{ a: { b?: unknown } }>;

declare const api: TRPCClient<AppRouter>;
const partition = 'api';

await api.search.rows.query({ partition });
await api.search.rows.query({ partition, limit: 5, fromTime: 0, toTime: new Date() });
await api.search.records.query({ partition, limit: '5', fromTime: '2026-11-24T12:00:00Z' });
await api.partitions.list.query({});
// @ts-expect-error Not a limit.
await api.search.rows.query({ partition, limit: { many: true } });
// @ts-expect-error Not a time.
await api.records.scan.query({ partitionId: partition, fromTime: false });

const { records } = await api.search.records.query({ partition });
// @ts-expect-error Results are typed too.
records satisfies string;

api.records.tail.subscribe(
  { partitionId: partition },
  { onData: ({ id, data }) => [id satisfies string, data.records[0]?.id satisfies number | undefined] },
);

declare const error: TRPCClientError<AppRouter>;
error.data?.mendlog.code satisfies string | undefined;
