/** Pauses, crashes and shutdowns. A crash usually waits for an unflushed write, when there is most to lose. */
import type { Machine } from '../cluster/machine.ts';
import { canTakeOut, type Fault, type FaultContext, isolate, lasting } from './fault.ts';

export const processFaults: Record<'pause' | 'crash' | 'shutdown' | 'power cut', Fault> = {
  async pause(context) {
    const { cluster, machine, when } = context;
    if (!(await when(() => canTakeOut(cluster, machine)))) return;
    const { process } = machine;
    await lasting(context, () => {
      process?.suspend();
      return () => process?.resume();
    });
  },

  async crash(context) {
    const { cluster, random, machine, when, begin, over } = context;
    if (!(await when(() => canTakeOut(cluster, machine)))) return;
    begin();
    if (random.chance(0.7)) await duringFlush(context, random.chance(0.5) ? [machine] : []);
    // If the whole machine dies, nobody is notified that its connections are gone.
    const reconnect = random.chance(0.3) ? isolate(cluster, machine) : undefined;
    machine.crash(random.chance(0.5) ? random.between(1, 4) : 0);
    await over;
    reconnect?.();
    await machine.start();
  },

  async shutdown({ cluster, machine, when, begin, over }) {
    if (!(await when(() => canTakeOut(cluster, machine)))) return;
    begin();
    await Promise.all([machine.shutDown(), over]);
    await machine.start();
  },

  /** All nodes crash at once. */
  async 'power cut'(context) {
    const { machines } = context.cluster;
    context.begin();
    await duringFlush(context, machines);
    for (const machine of machines) machine.crash(context.random.chance(0.2) ? 1 : 0);
    await context.over;
    await Promise.all(machines.map((machine) => machine.start()));
  },
};

/**
 * Waits until the machine is probably in the middle of a flush. The disks of `slowed` are slow meanwhile: the longer a
 * flush takes, the more other nodes have seen of the writes that the crash will lose.
 */
async function duringFlush(
  { cluster, random, machine, over }: FaultContext,
  slowed: readonly Machine[],
): Promise<void> {
  const { scheduler } = cluster.world;
  const disks = slowed.map(({ disk }) => disk);
  for (const disk of disks) disk.slowMsMax = 300;
  await Promise.race([machine.disk.nextWrite(), over]);
  await scheduler.sleep(random.unit() * (disks.length > 0 ? 200 : 6));
  for (const disk of disks) disk.slowMsMax = 0;
}
