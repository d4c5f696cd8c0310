/** Warns of the fields of a query that some or all of its partitions lack. */

import {
  coversField,
  type FieldNeed,
  fieldNeeds,
  nearestField,
  provenFields,
  quote,
  quotedName,
  TopHits,
  unknownField,
} from '@mendlog/query';
import type { Inquiry } from './answer.ts';
import { type Evidence, without } from './evidence.ts';

interface Lack extends FieldNeed {
  readonly needing: readonly string[];
  readonly lacking: readonly string[];
  /** Whether the field was found in none of the partitions. */
  readonly isUnknown: boolean;
}

/** The maximum number of fields that are searched for because the samples do not contain them. */
const SEARCHED_FIELDS_MAX = 6;
/** The number of records whose field names are compared with an unknown field, to suggest a similar name. */
const NAMING_RECORDS = 1000;
const NAMING = '* | field_names | limit 1000';
const COLON_HINT = ' To find text with a colon, put it in "double quotes"';

/** The warnings about misspelled fields are also mistakes. */
export async function fieldWarnings(inquiry: Inquiry): Promise<string[]> {
  const { evidence } = inquiry;
  const { window } = evidence.scope;
  const unseen = await unseenFields(inquiry);
  const lacks = await Promise.all(
    unseen.slice(0, SEARCHED_FIELDS_MAX).map(async (lack): Promise<Lack> => {
      const found = await evidence.find(anyOf([lack.field]), lack.lacking, { window });
      const isUnknown = lack.isUnknown && found.length === 0;
      return { ...lack, lacking: without(lack.lacking, found), isUnknown };
    }),
  );
  const { unknown = [], known = [] } = Object.groupBy(lacks, (lack) =>
    lack.isUnknown ? 'unknown' : 'known',
  );
  const warnings = await Promise.all([
    unknownWarnings(inquiry, unknown),
    ...known.map((lack) => lackWarnings(evidence, lack)),
  ]);
  return warnings.flat();
}

/**
 * Returns the query's fields that some partition needs, but that neither the result nor that partition's sample
 * contains.
 */
async function unseenFields({ evidence, pipeline, rows, tallies, partitions }: Inquiry): Promise<Lack[]> {
  const names = new Set(tallies.map(({ partition }) => partition));
  const matching = partitions.filter((partition) => names.has(evidence.scope.shownName(partition)));
  const proven = provenFields(pipeline, rows);
  const unseen: Lack[] = [];
  for (const need of fieldNeeds(pipeline)) {
    const { field, alternatives, isRequired } = need;
    if (partitions.length === 1 && proven.includes(field)) continue;
    const open = without(partitions, isRequired ? matching : []);
    const rest = without(open, await evidence.sampled(anyOf([field]), open));
    const needing = { all: partitions, matching, any: [] }[need.partitions];
    const isUnknown = rest.length === partitions.length && !proven.includes(field) && field !== '_level';
    const excused =
      alternatives.length > 0 ? await evidence.sampled(anyOf([field, ...alternatives]), rest) : [];
    const lacking = isUnknown ? rest : among(without(rest, excused), needing);
    if (lacking.length > 0) unseen.push({ ...need, lacking, isUnknown, needing });
  }
  return unseen;
}

async function lackWarnings(
  evidence: Evidence,
  { field, alternatives, lacking, needing }: Lack,
): Promise<string[]> {
  const { window } = evidence.scope;
  const fields = [...new Set([field, ...alternatives])].sort();
  const open = among(lacking, needing);
  const excused = fields.length > 1 ? await evidence.find(anyOf(fields), open, { window }) : [];
  // Warn only about partitions that have records in the time range. An empty one loses nothing by lacking the field.
  const affected = await evidence.find('*', without(open, excused), { window });
  if (affected.length === 0) return [];
  return [`no record of ${evidence.list(affected)} in this time range has a field ${fields.join(' or ')}`];
}

async function unknownWarnings(inquiry: Inquiry, unknown: readonly Lack[]): Promise<string[]> {
  const { evidence, text, pipeline, mistakes } = inquiry;
  if (unknown.length === 0) return [];
  const { scope } = evidence;
  const page = new TopHits({ kind: 'hits', window: scope.window, limit: NAMING_RECORDS });
  const [earlier] = await Promise.all([
    Promise.all(
      unknown.map(({ field, lacking }) => evidence.find(anyOf([field]), lacking, { isRecent: true })),
    ),
    scope.search('*', page, {}, unknown[0]?.lacking),
  ]);
  const absent = unknown.filter((_, i) => earlier[i]?.length === 0).map(({ field }) => field);
  if (page.hits.length === 0) return [];
  const names = (await evidence.aggregate(NAMING, page.hits)).rows.map(({ name }) => String(name));
  return unknown
    .filter(({ field }) => !names.some((name) => coversField(field, name)))
    .map(({ field }) => {
      const problem = unknownField(field, names, 'no record in this time range has a');
      const warning = text.includes(`${field}:`)
        ? `${problem}${problem.endsWith('?') ? '' : '.'}${COLON_HINT}`
        : problem;
      // Quotes say that the name is meant, and so does a record from before the time range.
      // In LogsQL, a line's own level and partition are tested along with the built-in ones.
      const isMeant =
        text.includes(quote(field)) || (pipeline.isLogsql && ['level', 'partition'].includes(field));
      if (absent.includes(field) && !isMeant && isMisspelled(field, names)) mistakes.add(warning);
      return warning;
    });
}

/** A name that adds a part to a known one, as `error.message` does to `message`, may appear only in incidents. */
function isMisspelled(field: string, names: readonly string[]): boolean {
  const parts = field.split(/[._]|(?=[A-Z])/).map((part) => part.toLowerCase());
  const others = names.filter((name) => parts.length === 1 || !parts.includes(name));
  return nearestField(field, others) !== undefined;
}

function among(some: readonly string[], others: readonly string[]): string[] {
  return without(some, without(some, others));
}

function anyOf(fields: readonly string[]): string {
  return [...new Set(fields)].map((field) => `${quotedName(field)}:*`).join(' OR ');
}
