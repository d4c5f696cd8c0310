/** Planted bugs in whole scans, snapshots and queries of keys. */
import type { Mutation } from './mutation.ts';

const ONCE = { script: 'scans and queries have each key once beside overwrites', invariants: ['I40'] };
const WHOLE = { script: 'a snapshot has whole writes', invariants: ['I39'], change: { statement: '' } };
const PAGES = {
  script: 'the pages of a snapshot end with its pin, or with a trim',
  invariants: ['I39'],
  change: { condition: 'false' },
};

export const SCAN_MUTATIONS: readonly Mutation[] = [
  {
    name: 'scan-repeats-key',
    breaks: 'a scan yields a key again after an overwrite',
    change: { find: 'yielded.add(keyOf(item))', replace: '$& || true' },
    ...ONCE,
  },
  {
    name: 'reverse-scan-misses-key',
    breaks: 'missed keys are not listed',
    change: { condition: 'true' },
    ...ONCE,
  },
  {
    name: 'query-misses-moved-key',
    breaks: 'a query never runs again',
    change: { condition: 'true' },
    ...ONCE,
  },
  { name: 'snapshot-skips-log', breaks: 'a snapshot ignores the writes during its listing', ...WHOLE },
  { name: 'later-writes-overlooked', breaks: 'a scan up to a head lacks overwritten keys', ...WHOLE },
  {
    name: 'pin-keeps-nothing',
    breaks: 'an owner forgets the records that it replaces below a pinned head',
    ...WHOLE,
    script: 'a snapshot ends beside writes that outrun it',
  },
  {
    name: 'query-sees-later-writes',
    breaks: 'a query of a serial partition never runs again',
    change: { condition: 'true' },
    invariants: ['I39'],
    script: 'a query sees a serial partition between two writes',
  },
  { name: 'page-follows-hole', breaks: 'the pages of a snapshot continue after a trim', ...PAGES },
  { name: 'page-overlooks-writes', breaks: 'the pages of a snapshot continue without their pin', ...PAGES },
  {
    name: 'snapshot-keeps-hole',
    breaks: 'a snapshot continues after a trim has overtaken it',
    ...WHOLE,
    script: 'a trim leaves no hole in a snapshot',
  },
];
