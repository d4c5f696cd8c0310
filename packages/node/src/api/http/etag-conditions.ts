/**
 * Conditional requests (RFC 9110, section 13) for the keys of serial partitions. A key's entity tag is its version in
 * quotes. Other partitions have no tags, so their reads ignore these headers, and their writes refuse them.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { isSerialPartition, LIMITS, MendlogError } from '@mendlog/core';
import { expectSerialPartition, isAsExpected, isExpectedVersion } from '@mendlog/core/extensions';
import { z } from 'zod';
import { conditionHeaderIn, type Preconditions, unsupportedCondition } from '../calls/write-headers.ts';
import type { Exchange } from './log-body.ts';
import { sendJson } from './rest-responses.ts';
import type { Route } from './routes.ts';

/** Matches one element of a list of tags, which may be empty, and the comma after it. */
const ELEMENT = /[ \t]*(?:(W\/)?"([!#-~\x80-\xff]*)"[ \t]*)?(?:,|$)/gy;
/** Matches a tag as a compressing proxy changes it: nginx makes it weak, and Apache and Caddy append the encoding. */
const ALTERED_TAG = /W\/"([^"]*)"|"([^",]*)-(?:gzip|br|zstd|deflate)"/g;
const Versioned = z.object({ version: z.string() });

interface KeyRequest {
  readonly route: Route;
  readonly partition: string;
  readonly execute: (preconditions?: Preconditions) => Promise<unknown>;
}

/** Whether a request for a key needs `serveTagged()`. */
export function isTagged({ context }: Exchange, { method }: Route, partition: string): boolean {
  return isSerialPartition(partition) || (context.conditionHeader !== undefined && method !== 'GET');
}

/** Serves a get, put or delete with its preconditions and `ETag`. Throws CONFLICT, BAD_REQUEST and the call's errors. */
export async function serveTagged(
  { request, response }: Exchange,
  { route, partition, execute }: KeyRequest,
): Promise<void> {
  const { headers } = request;
  try {
    if (route.method === 'GET') {
      const { ifMatch, ifNoneMatch } = expectedBy(headers);
      const record = await execute();
      const { version } = Versioned.parse(record);
      if (ifMatch !== undefined && !isAsExpected(ifMatch, version))
        throw new MendlogError('CONFLICT', `the key has the version ${version}`, { details: { version } });
      response.setHeader('etag', `"${version}"`);
      if (ifNoneMatch === undefined || isAsExpected(ifNoneMatch, version))
        sendJson(response, route.status, record);
      else response.writeHead(304).end();
      return;
    }
    const written = await execute(preconditionsOfWrite(headers, partition));
    // A deleted key has no tag.
    if (route.method === 'PUT') response.setHeader('etag', `"${Versioned.parse(written).version}"`);
    sendJson(response, route.status, written);
  } catch (thrown) {
    if (!(thrown instanceof MendlogError) || thrown.code !== 'CONFLICT') throw thrown;
    // The conflict of a token that may not read has no version.
    const { version } = thrown.details;
    if (typeof version === 'string') response.setHeader('etag', `"${version}"`);
    throw alteredTagError(headers['if-match'] ?? '', thrown) ?? thrown;
  }
}

/** Explains a conflict if `If-Match` has an altered tag of the key's version, or only altered tags. */
function alteredTagError(ifMatch: string, { message, details }: MendlogError): MendlogError | undefined {
  const versions = Array.from(ifMatch.matchAll(ALTERED_TAG), ([, weak, encoded]) => weak ?? encoded);
  const hasOthers = ifMatch.replace(ALTERED_TAG, '').includes('"');
  if (hasOthers ? !versions.some((version) => version === details.version) : versions.length === 0)
    return undefined;
  const cause =
    'If-Match has a weakened tag, which never matches: a proxy that compresses responses changes tags';
  return new MendlogError('CONFLICT', `${cause}, so send the version that you read, in quotes (${message})`, {
    details,
  });
}

function preconditionsOfWrite(headers: IncomingHttpHeaders, partition: string): Preconditions | undefined {
  const header = conditionHeaderIn(headers);
  if (header === undefined) return undefined;
  // If-Match replaces If-Unmodified-Since (section 13.1.4), whose seconds cannot tell two versions apart.
  if (header !== 'If-Match' && headers['if-unmodified-since'] !== undefined)
    throw unsupportedCondition('If-Unmodified-Since');
  expectSerialPartition(partition, header);
  return Object.values(expectedBy(headers)).filter((expected) => expected !== undefined);
}

function expectedBy(
  headers: IncomingHttpHeaders,
): Record<'ifMatch' | 'ifNoneMatch', Preconditions[number] | undefined> {
  const { 'if-match': match, 'if-none-match': noneMatch } = headers;
  return {
    ifMatch: match === undefined ? undefined : expectedByIfMatch(match),
    ifNoneMatch: noneMatch === undefined ? undefined : expectedByIfNoneMatch(noneMatch),
  };
}

/** The comparison is strong, so a weak tag never matches. */
function expectedByIfMatch(value: string): Preconditions[number] {
  if (value === '*') return 'present';
  return versionsIn('If-Match', value).flatMap(({ version, isWeak }) => (isWeak ? [] : version));
}

function expectedByIfNoneMatch(value: string): Preconditions[number] {
  if (value === '*') return 'absent';
  return { noneOf: versionsIn('If-None-Match', value).map(({ version }) => version) };
}

/** Parses a list of tags, and omits those that no record can have. Throws BAD_REQUEST. */
function versionsIn(header: string, value: string): { readonly version: string; readonly isWeak: boolean }[] {
  const elements = [...value.matchAll(ELEMENT)];
  const tags = elements.flatMap(([, weak, version]) =>
    version === undefined ? [] : { version, isWeak: weak !== undefined },
  );
  const isWhole = elements.reduce((length, [text]) => length + text.length, 0) === value.length;
  if (isWhole && tags.length > 0 && tags.length <= LIMITS.conditionVersionsMax)
    return tags.filter(({ version }) => isExpectedVersion(version));
  throw new MendlogError(
    'BAD_REQUEST',
    `${header} is invalid: expected * or 1 to ${LIMITS.conditionVersionsMax} tags in double quotes, such as "1042-0k3v9x2m7q1ab"`,
  );
}
