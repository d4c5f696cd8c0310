/** The inputs of the search RPCs between nodes. */
import { allRows, LIMITS, ROW_BYTES } from '@mendlog/core';
import { QUERY_LIMITS, SEARCH_RULES } from '@mendlog/query';
import { z } from 'zod';
import {
  Bytes,
  Counter,
  PartitionId,
  partitionSettings,
  TimeZoneName,
  VersionShape,
} from '../../protocol/schemas.ts';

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
  detection: z.object({
    name: z.string(),
    partitionZone: TimeZoneName.optional(),
    logFormat: partitionSettings.logFormat,
    timeZone: TimeZoneName.optional(),
    limit: z.uint32().optional(),
    nowMs: z.int().min(0).max(1e14).optional(),
  }),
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

const OwnRulesInput = z.object({
  query: z.string(),
  lists: z
    .array(z.array(z.string()).max(QUERY_LIMITS.subqueryValuesMax).readonly())
    .max(QUERY_LIMITS.subqueriesMax)
    .readonly()
    .optional(),
  rules: z.literal(SEARCH_RULES),
  goal: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('aggregate'), window }),
    z.object({
      kind: z.literal('hits'),
      window,
      limit: z.int().min(1).max(LIMITS.searchPageRecordsMax),
      isOldestFirst: z.boolean().optional(),
      after: Position.optional(),
      before: Position.optional(),
    }),
  ]),
  parts: z.array(FilterPart).min(1).max(LIMITS.searchBatchSegmentsMax).readonly(),
});

/** A request by other rules may have another form. It is not malformed, and its sender filters the records itself. */
export const FilterPartsInput = z.union([
  OwnRulesInput,
  z.object({ rules: z.int().refine((rules) => rules !== SEARCH_RULES) }),
]);
