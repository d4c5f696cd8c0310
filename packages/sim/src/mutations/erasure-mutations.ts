/** Planted bugs that bring an erased record back, or leave its bytes on a drive. */
import { foundBy, type Mutation } from './mutation.ts';

export const ERASURE_MUTATIONS: readonly Mutation[] = [
  ...foundBy({ simulation: 'erasure', invariants: ['I30'] }, [
    {
      name: 'last-attempt-outranks-eraser',
      breaks: 'a late append may have the attempt number of erasers',
      change: { statement: '' },
    },
    {
      name: 'keyless-eraser-not-looked-up',
      breaks: 'a quorum read ignores the eraser of a record without a key',
      change: { value: 'undefined' },
    },
    {
      name: 'keyless-victim-taken-back',
      breaks: 'a store accepts a record without a key although it has its eraser',
      change: { condition: 'false' },
    },
  ]),
  {
    name: 'erased-on-one-replica',
    breaks: 'an erase is acknowledged by one replica',
    change: { value: "'ONE'" },
    script: 'an acknowledged erase survives the loss of its coordinator',
    invariants: ['I30'],
  },
  {
    name: 'wipe-skips-healing',
    breaks: 'a wipe does not wait for stale replicas',
    change: { value: '[]' },
    simulation: 'erasure',
    invariants: ['I31'],
  },
  {
    name: 'keyless-victim-kept',
    breaks: 'an eraser leaves a record without a key in its block',
    change: { condition: 'false' },
    simulation: 'wipes',
    invariants: ['I30'],
  },
  {
    name: 'journal-zeroed-before-checkpoint',
    breaks: 'a wipe zeros commits that no checkpoint includes',
    change: { condition: 'false' },
    script: 'a wipe zeros no commit that a checkpoint lacks',
    invariants: ['I22'],
  },
  ...foundBy({ simulation: 'wipes', invariants: ['I31'] }, [
    {
      name: 'wipe-skips-trims',
      breaks: 'a wipe does not wait for trims to end',
      change: { statement: '' },
    },
    {
      name: 'wipe-skips-blocks',
      breaks: 'a wipe does not rewrite blocks',
      change: { statement: '' },
    },
    {
      name: 'wipe-skips-files',
      breaks: 'a wipe does not compact files',
      change: { statement: '' },
    },
    {
      name: 'wipe-skips-database',
      breaks: 'a wipe does not copy the database',
      change: { statement: '' },
    },
    {
      name: 'wipe-skips-journal',
      breaks: 'a wipe does not zero the journal',
      change: { statement: '' },
    },
    {
      name: 'wipe-not-flushed',
      breaks: 'a power cut can bring back the files that a wipe has deleted',
      change: { statement: '' },
    },
  ]),
];
