// Virtual time runs in order, and detects livelocks and deadlocks.
import { describe, expect, test } from 'vitest';
import { Random } from '../src/world/random.ts';
import { Scheduler } from '../src/world/scheduler.ts';

describe('scheduler', () => {
  test('scheduler: events run by time, then in the order of scheduling (events=500, seed=3)', async () => {
    const scheduler = new Scheduler();
    const random = new Random(3);
    const ran: { at: number; order: number }[] = [];
    for (let order = 0; order < 500; order++)
      scheduler.after(random.below(50), () => ran.push({ at: scheduler.nowMs, order }));
    await scheduler.drive(scheduler.sleep(100), 1000);
    expect(ran).toEqual([...ran].sort((a, b) => a.at - b.at || a.order - b.order));
    expect([ran.length, scheduler.nowMs]).toEqual([500, 100]);
  });

  test('scheduler: a cancelled event does not run, and microtasks run before the next event', async () => {
    const scheduler = new Scheduler();
    const ran: string[] = [];
    scheduler.after(1, () => ran.push('cancelled')).cancel();
    scheduler.after(
      2,
      () =>
        void Promise.resolve()
          .then(async () => {})
          .then(() => ran.push('microtask')),
    );
    scheduler.after(2, () => ran.push('event'));
    scheduler.after(5, () => ran.push('late'));
    await scheduler.drive(scheduler.sleep(4), 10);
    expect(ran).toEqual(['microtask', 'event']);
  });

  test('scheduler: exceeding the event limit and running out of events are both errors (eventsMax=100)', async () => {
    const scheduler = new Scheduler();
    const again = () => void scheduler.after(0, again);
    again();
    await expect(scheduler.drive(scheduler.sleep(1), 100)).rejects.toThrow('more than 100 events');
    await expect(new Scheduler().drive(new Promise(() => {}), 100)).rejects.toThrow('no event is left');
  });
});
