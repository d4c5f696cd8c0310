/** Scripts in which only a hint can bring a record to a replica. */
import { delay, putAt, reachFastPath } from './replica-steps.ts';
import { NO_HEALING, PARTITION, required, ScriptedCluster, type Scripts } from './scripted-cluster.ts';

const HINTS_ALONE = { node: { ...NO_HEALING, hints: { backoffMs: 200, backoffMaxMs: 800 } } };
/** Shorter than any flush. */
const INSTANT_MS = 0.05;
const TRIES_MAX = 5;

export const HINT_SCRIPTS: Scripts = {
  async 'a replica that fails during a write gets a hint'(world) {
    const s = await ScriptedCluster.start(world, 'abc', HINTS_ALONE);
    await s.writeWithout('c', () => s.client('a').append());
    await s.checkAll();
  },

  async 'a hint that is replayed before its record is flushed still leads to a repair'(world) {
    const s = await ScriptedCluster.start(world, 'abc', HINTS_ALONE);
    await reachFastPath(s);
    // If c fails before b accepts a fast-path write, a stores the hint first and then the record.
    s.refuse('c', 'peer.propose');
    delay(s, 'b', 'peer.propose');
    const resume = await hangBetweenHintAndRecord(s);
    // Longer than the interval between replays.
    await s.sleep(1000);
    resume();
    await s.checkAll();
  },
};

/** Puts a key, and hangs a's disk when it has flushed the hint but not the record. Returns a function that ends it. */
async function hangBetweenHintAndRecord(s: ScriptedCluster): Promise<() => void> {
  const { disk } = s.machine('a');
  // If another flush is under way, the hint and the record share the next one, so it may take another put.
  for (let tries = 1; ; tries++) {
    const head = disk.flushed.head(PARTITION);
    const put = putAt(s, 'a', 'key');
    const deadlineMs = s.world.scheduler.nowMs + 1000;
    while (disk.contents.hints.length === 0) {
      required(s.world.scheduler.nowMs < deadlineMs, 'a keeps no hint');
      await s.sleep(INSTANT_MS);
    }
    if (disk.flushed.head(PARTITION) === head) return disk.hang();
    required(tries < TRIES_MAX, 'the hint is never flushed before its record');
    await put;
    await s.until('the hint is delivered', () => disk.contents.hints.length === 0);
  }
}
