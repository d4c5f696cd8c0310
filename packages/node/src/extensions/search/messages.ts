/** The inputs of the search RPCs between nodes. */
import { allRows, LIMITS, ROW_BYTES } from '@mendlog/core';
import { z } from 'zod';
import {
  Bytes,
  Counter,
  PartitionId,
  partitionSettings,
  TimeZoneName,
  VersionShape,
} from '../../protocol/schemas.js';

export const NamesInput = z.object({ wildcards: z.array(z.string()).max(LIMITS.searchPartitionsMax) });

const window = z.object({ fromMs: z.int(), toMs: z.int() });
const Position = z.object({
  eventTimeMs: z.int(),
  nanos: z.int().optional(),
  partition: z.string(),
  version: VersionShape,
});

const FilterPart = z.object({
  partition: PartitionId,
  detection: z
    .object({
      name: z.string(),
      partitionZone: TimeZoneName.optional(),
      logFormat: partitionSettings.logFormat,
      timeZone: TimeZoneName.optional(),
      limit: z.uint32().optional(),
      nowMs: z.int().min(0).max(1e14).optional(),
    })
    .optional(),
  segments: z
    .array(
      z.object({
        index: Counter.max(allRows(0).to),
        digest: Bytes.refine(({ length }) => length === ROW_BYTES),
        times: window,
        wantsTimes: z.boolean(),
      }),
    )
    .min(1)
    .max(LIMITS.searchSegmentsMax)
    .readonly(),
});

export const FilterPartsInput = z.object({
  query: z.string(),
  rules: z.int().optional(),
  goal: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('aggregate'), window }),
    z.object({
      kind: z.literal('hits'),
      window,
      limit: z.int().min(1).max(LIMITS.searchPageRecordsMax),
      after: Position.optional(),
      before: Position.optional(),
    }),
    z.object({
      kind: z.literal('count'),
      window,
      by: z.string().optional(),
      dropsRare: z.boolean().optional(),
      everyMs: z.int().min(1).optional(),
    }),
  ]),
  parts: z.array(FilterPart).min(1).max(LIMITS.searchBatchSegmentsMax).readonly(),
});
