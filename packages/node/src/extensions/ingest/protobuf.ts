/**
 * The protobuf messages of OTLP and Loki. Only single events are decoded into objects; the messages around them
 * are walked field by field, so that memory does not grow with their number.
 */
import { messageOf } from '@mendlog/core';
import protobuf from 'protobufjs';
import { malformedBody } from './events.ts';

/**
 * The message definitions. Text is declared as bytes, so that invalid UTF-8 survives. The syntax is proto2, which keeps
 * values that equal their default.
 */
const { root } = protobuf.parse(
  [
    'syntax = "proto2";',
    'message Value { optional bytes stringValue = 1; optional bool boolValue = 2; optional int64 intValue = 3;',
    '  optional double doubleValue = 4; optional List arrayValue = 5; optional Pairs kvlistValue = 6;',
    '  optional bytes bytesValue = 7; }',
    'message List { repeated Value values = 1; }',
    'message Pair { optional bytes key = 1; optional Value value = 2; }',
    'message Pairs { repeated Pair values = 1; }',
    'message Resource { repeated Pair attributes = 1; }',
    'message Scope { optional bytes name = 1; optional bytes version = 2; repeated Pair attributes = 3; }',
    'message LogRecord { optional fixed64 timeUnixNano = 1; optional int32 severityNumber = 2;',
    '  optional bytes severityText = 3; optional Value body = 5; repeated Pair attributes = 6;',
    '  optional fixed32 flags = 8; optional bytes traceId = 9; optional bytes spanId = 10;',
    '  optional fixed64 observedTimeUnixNano = 11; optional bytes eventName = 12; }',
    'message PartialSuccess { optional int64 rejectedLogRecords = 1; optional string errorMessage = 2; }',
    'message ExportResponse { optional PartialSuccess partialSuccess = 1; }',
    'message Status { optional string message = 2; }',
    'message Timestamp { optional int64 seconds = 1; optional int32 nanos = 2; }',
    'message Label { optional bytes name = 1; optional bytes value = 2; }',
    'message Entry { optional Timestamp timestamp = 1; optional bytes line = 2; repeated Label metadata = 3; }',
  ].join('\n'),
);

const LENGTH_DELIMITED = 2;

export function decoderOf(name: 'Resource' | 'Scope' | 'LogRecord' | 'Entry'): (bytes: Buffer) => unknown {
  const type = root.lookupType(name);
  return (bytes) => type.decode(bytes);
}

export function encode(name: 'ExportResponse' | 'Status', message: object): Uint8Array {
  const type = root.lookupType(name);
  return type.encode(type.fromObject(message)).finish();
}

/** Yields the bytes of each field with this number, and undefined for every other field. Throws BAD_REQUEST. */
export function* fieldsOf(message: Buffer, number: number): Generator<Buffer | undefined> {
  const reader = protobuf.Reader.create(message);
  try {
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      if (tag >>> 3 === 0) throw new RangeError('field number 0');
      if (tag === number * 8 + LENGTH_DELIMITED) {
        const length = reader.uint32();
        const start = reader.pos;
        yield message.subarray(start, reader.skip(length).pos);
      } else {
        reader.skipType(tag & 7);
        yield;
      }
    }
  } catch (thrown) {
    throw malformedBody(`invalid protobuf (${messageOf(thrown)})`);
  }
}

/** Returns the last field with this number, which may follow the events that it describes. Empty if absent. */
export function* lastFieldOf(message: Buffer, number: number): Generator<undefined, Buffer> {
  let last = message.subarray(0, 0);
  for (const field of fieldsOf(message, number)) {
    last = field ?? last;
    yield;
  }
  return last;
}
