/**
 * Preloaded into a node (`--import`) to shift its wall clock. The parent sets the offset in milliseconds,
 * first in MENDLOG_CHAOS_CLOCK_MS and then by IPC messages. The monotonic clock is unaffected.
 */

export interface ClockCommand {
  readonly clockShiftMs: number;
}

const RealDate = Date;
let shiftMs = Number(process.env.MENDLOG_CHAOS_CLOCK_MS ?? 0);
const now = () => RealDate.now() + shiftMs;

process.on('message', (command: ClockCommand) => {
  shiftMs = command.clockShiftMs;
});
globalThis.Date = new Proxy(RealDate, {
  apply: () => new RealDate(now()).toString(),
  construct: (target, args, newTarget) =>
    Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
  get: (target, name) => (name === 'now' ? now : Reflect.get(target, name)),
});
