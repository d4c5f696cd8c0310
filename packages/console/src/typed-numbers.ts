/** Reads the numbers in forms. Empty text gives undefined, and anything else that is no such number throws. */
import { MendlogError } from '@mendlog/core';
import { DAY_MS } from './format-numbers-and-times.ts';

export function countIn(text: string, label: string): number | undefined {
  return numberIn(text, /^\d{1,15}$/, `${label} must be a whole number above 0, such as 5000`);
}

/** Returns the days in milliseconds. */
export function daysIn(text: string, label: string): number | undefined {
  const days = numberIn(
    text,
    /^\d{0,6}\.?\d{1,2}$/,
    `${label} must be a number above 0 with at most two decimals, such as 7 or 2.5`,
  );
  return days && Math.round(days * DAY_MS);
}

function numberIn(text: string, shape: RegExp, rule: string): number | undefined {
  if (text.trim() === '') return undefined;
  if (shape.test(text.trim()) && Number(text) > 0) return Number(text);
  throw new MendlogError('BAD_REQUEST', `${rule}.`);
}
