/** CPU seconds of processes and of the machine, read from proc(5) so that it costs the nodes nothing. */
import { readFileSync } from 'node:fs';

/** Linux reports hundredths of a second (USER_HZ), regardless of its tick rate. */
const TICKS_PER_SECOND = 100;

/** All threads of a process, in user and kernel mode. */
export function processSeconds(pid: number): number {
  return processSecondsIn(readFileSync(`/proc/${pid}/stat`, 'utf8'));
}

/** All processes, interrupts and steal time. */
export function machineSeconds(): number {
  return machineSecondsIn(readFileSync('/proc/stat', 'utf8'));
}

/** Parses the text of /proc/PID/stat. */
export function processSecondsIn(text: string): number {
  // The process name is in parentheses and may itself contain parentheses and spaces.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const [user, kernel] = [fields[11], fields[12]];
  return (Number(user) + Number(kernel)) / TICKS_PER_SECOND;
}

/** Parses the text of /proc/stat. */
export function machineSecondsIn(text: string): number {
  const [user = 0, nice = 0, kernel = 0, , , interrupts = 0, softInterrupts = 0, stolen = 0] = text
    .slice(0, text.indexOf('\n'))
    .split(/\s+/)
    .slice(1)
    .map(Number);
  return (user + nice + kernel + interrupts + softInterrupts + stolen) / TICKS_PER_SECOND;
}
