/** Generates the OpenAPI 3.1 document from the route table and its schemas. */

import { RELEASE_VERSION } from '@mendlog/core';
import { z } from 'zod';
import { codesByStatus, PROBLEM_TYPE, ProblemOutput } from './problem-details.ts';
import type { Route } from './routes.ts';

type JsonSchema = Record<string, unknown>;

interface ObjectSchema {
  readonly properties?: Record<string, JsonSchema>;
  readonly required?: readonly string[] | undefined;
  readonly oneOf?: readonly unknown[];
}

export const TEXT_CONTENT = { 'text/plain': { schema: { type: 'string' } } };

const CONDITION_HEADERS = [
  [
    'If-Match',
    'The key must have one of these tags, or exist if the value is `*`. A weak tag never matches.',
  ],
  ['If-None-Match', 'The key must have none of these tags, or be absent if the value is `*`.'],
].map(([name, meaning]) => ({
  name,
  in: 'header',
  description: `${meaning} Only for a partition whose name ends in \`@serial\`.`,
  schema: { type: 'string' },
}));

const TAGGED = {
  headers: {
    ETag: {
      description: "The key's version in quotes, if the partition's name ends in `@serial`.",
      schema: { type: 'string' },
    },
  },
};

export function openApiDocument(routes: readonly Route[]): JsonSchema {
  const paths: Record<string, Record<string, JsonSchema>> = {};
  for (const route of routes) {
    const path = route.path.replace(/:([A-Za-z]+)/g, '{$1}');
    paths[path] = { ...paths[path], [route.method.toLowerCase()]: operation(route) };
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Mendlog',
      version: RELEASE_VERSION,
      summary: 'A self-healing replicated log',
      license: { name: 'MIT', identifier: 'MIT' },
    },
    paths,
    components: {
      schemas: { Problem: jsonSchema(ProblemOutput, 'output') },
      securitySchemes: {
        token: { type: 'http', scheme: 'bearer' },
        password: {
          type: 'http',
          scheme: 'basic',
          description: 'Any user name, and a token as the password',
        },
      },
    },
  };
}

function operation(route: Route): JsonSchema {
  const input: ObjectSchema = inputOf(route);
  const names = Object.keys(input.properties ?? {});
  const inPath = names.filter((name) => route.path.includes(`:${name}`));
  const hasBody = carriesBody(route);
  const { linesAs, format } = route;
  const isBodyOnly = hasBody && linesAs === undefined && format === undefined;
  // A query string cannot carry an object, so only tRPC takes one where a route has no body.
  const fitsQuery = (name: string): boolean =>
    name !== linesAs && input.properties?.[name]?.type !== 'object';
  const inQuery = isBodyOnly ? [] : names.filter((name) => !inPath.includes(name) && fitsQuery(name));
  const parameters: JsonSchema[] = [...inPath, ...inQuery].map((name) => ({
    name,
    in: inPath.includes(name) ? 'path' : 'query',
    required: inPath.includes(name) || (input.required?.includes(name) ?? false),
    schema: input.properties?.[name] ?? {},
  }));
  for (const [name, schema] of Object.entries(format?.headers ?? {}))
    parameters.push({ name, in: 'header', schema: jsonSchema(schema, 'input') });
  if (route.hasEntityTag) parameters.push(...CONDITION_HEADERS);
  const content =
    route.output === undefined
      ? TEXT_CONTENT
      : {
          'application/json': { schema: jsonSchema(route.output, 'output') },
          ...route.otherContent,
        };
  const inBody = withoutProperties(input, inPath);
  const body =
    hasBody && route.input !== undefined
      ? {
          requestBody: {
            required:
              route.method !== 'POST' ||
              format?.isBodyRequired === true ||
              (inBody.required ?? []).length > 0 ||
              inBody.oneOf !== undefined,
            content:
              format?.content ??
              (linesAs === undefined
                ? { 'application/json': { schema: inBody } }
                : { 'text/plain': { schema: { type: 'string', minLength: 1 } } }),
          },
        }
      : {};
  return {
    operationId: `${route.method.toLowerCase()}${route.path.replace(/[^A-Za-z]+(.)?/g, (_, next) => (next ?? '').toUpperCase())}`,
    summary: route.summary,
    ...(route.declared.takesIdempotencyKey && {
      description: 'A request that is repeated with the same `Idempotency-Key` header takes effect once.',
    }),
    // The token is optional, because the process may run in open mode.
    ...(route.declared.needs === 'nothing' ? {} : { security: [{}, { token: [] }, { password: [] }] }),
    ...(parameters.length > 0 ? { parameters } : {}),
    ...body,
    responses: {
      [route.status]: {
        description: route.summary,
        content,
        ...(route.hasEntityTag && route.method !== 'DELETE' && TAGGED),
      },
      ...(route.hasEntityTag &&
        route.method === 'GET' && { 304: { description: 'The key matches If-None-Match', ...TAGGED } }),
      ...(format?.hasEmptyResponse && { 204: { description: 'All entries were stored' } }),
      ...problemResponses(route, content),
    },
  };
}

function inputOf(route: Route): ObjectSchema {
  const input: ObjectSchema = route.input === undefined ? {} : jsonSchema(route.input, 'input');
  const [partitionId, refused] = [input.properties?.partitionId, route.refusedPartitions];
  if (partitionId === undefined || refused === undefined) return input;
  return {
    ...input,
    properties: {
      ...input.properties,
      partitionId: { ...partitionId, not: { type: 'string', anyOf: refused } },
    },
  };
}

function carriesBody({ method }: Route): boolean {
  return method !== 'GET' && method !== 'DELETE';
}

/** Removes the named properties from an object schema, so that the body need not repeat path parameters. */
function withoutProperties(schema: ObjectSchema, names: readonly string[]): ObjectSchema {
  const properties = Object.entries(schema.properties ?? {}).filter(([name]) => !names.includes(name));
  const required = schema.required?.filter((name) => !names.includes(name)) ?? [];
  return {
    ...schema,
    properties: Object.fromEntries(properties),
    ...(required.length > 0 ? { required } : { required: undefined }),
  };
}

/** Lists the error codes for each status. A route with `statusOf` can also send its normal body with 503. */
function problemResponses(route: Route, successContent: JsonSchema): JsonSchema {
  const responses: JsonSchema = {};
  // The HTTP server refuses an oversized URL or header before any route sees it.
  const oversized = [431, ['TOO_LARGE']] as const;
  for (const [status, codes] of [...codesByStatus(carriesBody(route), route.errors), oversized]) {
    const schema = {
      allOf: [{ $ref: '#/components/schemas/Problem' }],
      properties: { status: { const: status }, code: { enum: codes } },
    };
    responses[status] = {
      description: codes.join(', '),
      ...(status === 412 && route.hasEntityTag && TAGGED),
      content: {
        ...(status === 503 && route.statusOf !== undefined ? successContent : {}),
        ...route.format?.errorContent,
        [PROBLEM_TYPE]: { schema },
      },
    };
  }
  return responses;
}

function jsonSchema(schema: z.ZodType, io: 'input' | 'output'): JsonSchema {
  const { $schema: _dialect, ...rest } = z.toJSONSchema(schema, {
    io,
    unrepresentable: 'any',
    // Drop `readOnly`: to zod it means an immutable type, but to OpenAPI that a request must omit the property.
    override: ({ jsonSchema }) => delete jsonSchema.readOnly,
  });
  return rest;
}
