/** The CPU time and memory of processes, read from proc(5) so that measuring costs them nothing. */
import { readFileSync } from 'node:fs';

/** Linux reports hundredths of a second (USER_HZ), regardless of its tick rate. */
const TICKS_PER_SECOND = 100;

/** The CPU time of all threads of a process, in user and kernel mode. */
export function processSeconds(pid: number): number {
  const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The process name is in parentheses and may itself contain parentheses and spaces.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}

/** The CPU time of all processes, with interrupts and steal time. */
export function machineSeconds(): number {
  const text = readFileSync('/proc/stat', 'utf8');
  const [user = 0, nice = 0, kernel = 0, , , interrupts = 0, softInterrupts = 0, stolen = 0] = text
    .slice(0, text.indexOf('\n'))
    .split(/\s+/)
    .slice(1)
    .map(Number);
  return (user + nice + kernel + interrupts + softInterrupts + stolen) / TICKS_PER_SECOND;
}

/** `RssAnon` is the anonymous memory now, and `VmHWM` the resident memory at its peak. */
export function megabytesOf(pid: number, field: 'RssAnon' | 'VmHWM'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return 0.001024 * Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1]);
}
