/**
 * Converts OTLP log records to flat JSON. The input has the field names of OTLP/JSON, which the protobuf
 * decoder uses too. Functions throw for input that has another shape.
 */

import { isoTimeOf } from '../../common/iso-time.ts';
import { decodeOne, type LogEvent, partitionFrom, type Rejection } from './events.ts';
import { fieldOf, member, numberJson, objectJson, stringOf } from './json-text.ts';
import { INGEST_LIMITS } from './limits.ts';
import { pairsWarning, recordWarning } from './otlp-warnings.ts';

/** What the log records of a resource, or of one of its scopes, have in common. */
export type Origin =
  { readonly partition: string; readonly members: string; readonly warning: string | undefined } | Rejection;
type Parse = (bytes: Buffer) => unknown;

/** The OTLP severity names. Each covers four severity numbers, starting at 1. */
const SEVERITIES = ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL'];

export function resourceOrigin(bytes: Buffer, parse: Parse, partition: string | undefined): Origin {
  return decodeOne(bytes, () => {
    const attributes = listOf(parse(bytes), 'attributes');
    const service = attributes.find((pair) => stringOf(fieldOf(pair, 'key')) === 'service.name');
    return {
      partition: partition ?? partitionFrom([stringOf(fieldOf(fieldOf(service, 'value'), 'stringValue'))]),
      members: member('resource', mapJson(attributes, 0)),
      warning: pairsWarning(attributes),
    };
  });
}

export function scopeOrigin(bytes: Buffer, parse: Parse, resource: Origin): Origin {
  if ('reason' in resource) return resource;
  return decodeOne(bytes, () => {
    const scope = parse(bytes);
    const own = textMember(scope, 'name') + textMember(scope, 'version') + attributesMember(scope);
    return {
      partition: resource.partition,
      members: member('scope', objectJson(own)) + resource.members,
      warning: resource.warning ?? pairsWarning(fieldOf(scope, 'attributes')),
    };
  });
}

export function otlpEvent(bytes: Buffer, parse: Parse, origin: Origin): LogEvent {
  if ('reason' in origin) return origin;
  return decodeOne(bytes, () => {
    const record = parse(bytes);
    if (typeof record !== 'object' || record === null || Array.isArray(record))
      throw new TypeError('a log record must be an object');
    const observedTime = isoTimeOf(fieldOf(record, 'observedTimeUnixNano'));
    const time = isoTimeOf(fieldOf(record, 'timeUnixNano')) ?? observedTime;
    const [severityNumber, body, flags] = ['severityNumber', 'body', 'flags'].map((name) =>
      fieldOf(record, name),
    );
    const severity =
      stringOf(fieldOf(record, 'severityText')) || SEVERITIES[Math.ceil(Number(severityNumber) / 4) - 1];
    const own =
      member('time', JSON.stringify(time)) +
      member('severity', JSON.stringify(severity)) +
      (severityNumber ? member('severityNumber', numberJson(severityNumber)) : '') +
      textMember(record, 'eventName') +
      `,"body":${valueJson(body, 0)}` +
      attributesMember(record) +
      idMember(record, 'traceId') +
      idMember(record, 'spanId') +
      (flags ? member('flags', numberJson(flags)) : '') +
      (observedTime === time ? '' : member('observedTime', JSON.stringify(observedTime)));
    // Without any of these, queries would take the record for an application's JSON, and not read the line in its body.
    const isBare = time === undefined && origin.members === '' && attributesMember(record) === '';
    return {
      partition: origin.partition,
      value: objectJson(own, isBare ? ',"resource":null' : origin.members),
      warning: recordWarning(record) ?? origin.warning,
    };
  });
}

function textMember(from: unknown, name: string): string {
  return member(name, JSON.stringify(stringOf(fieldOf(from, name))));
}

function attributesMember(from: unknown): string {
  return member('attributes', mapJson(listOf(from, 'attributes'), 0));
}

/**
 * Formats a trace or span ID as a hexadecimal JSON member. An ID of all zeros means that there is none, and is omitted.
 */
function idMember(from: unknown, name: string): string {
  const id = fieldOf(from, name);
  const hex = Buffer.isBuffer(id)
    ? id.toString('hex')
    : stringOf(id).replace(/^[\dA-Fa-f]+$/, (digits) => digits.toLowerCase());
  return /^0*$/.test(hex) ? '' : member(name, JSON.stringify(hex));
}

function listOf(from: unknown, name: string): unknown[] {
  const list = fieldOf(from, name) ?? [];
  if (Array.isArray(list)) return list;
  throw new TypeError(`${name} must be an array`);
}

function mapJson(pairs: readonly unknown[], depth: number): string {
  const members = pairs.map(
    (pair) => `${JSON.stringify(stringOf(fieldOf(pair, 'key')))}:${valueJson(fieldOf(pair, 'value'), depth)}`,
  );
  return `{${members.join(',')}}`;
}

function valueJson(any: unknown, depth: number): string {
  if (depth > INGEST_LIMITS.depthMax)
    throw new RangeError(`a value is nested more than ${INGEST_LIMITS.depthMax} levels deep`);
  if (any !== undefined && typeof any !== 'object')
    throw new TypeError('a value must be an object such as {"stringValue": "text"}');
  const text = fieldOf(any, 'stringValue');
  if (text !== undefined) return JSON.stringify(stringOf(text));
  const number = fieldOf(any, 'intValue') ?? fieldOf(any, 'doubleValue');
  if (number !== undefined) return numberJson(number);
  const array = fieldOf(any, 'arrayValue');
  if (array !== undefined)
    return `[${listOf(array, 'values')
      .map((one) => valueJson(one, depth + 1))
      .join(',')}]`;
  const map = fieldOf(any, 'kvlistValue');
  if (map !== undefined) return mapJson(listOf(map, 'values'), depth + 1);
  const other = fieldOf(any, 'boolValue') ?? fieldOf(any, 'bytesValue') ?? null;
  return JSON.stringify(Buffer.isBuffer(other) ? other.toString('base64') : other);
}
