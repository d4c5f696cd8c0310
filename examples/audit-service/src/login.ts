/** A stand-in for the application's login: HTTP Basic authentication against a fixed list. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

export type UserOf = (request: IncomingMessage) => string | undefined;

const digest = (text: string) => createHash('sha256').update(text).digest();

export function basicLogin(passwords: Record<string, string>): UserOf {
  const users = Object.entries(passwords).map(([name, password]) => ({
    name,
    expected: digest(`Basic ${Buffer.from(`${name}:${password}`).toString('base64')}`),
  }));
  return ({ headers }) => {
    const given = digest(headers.authorization ?? '');
    return users.find(({ expected }) => timingSafeEqual(given, expected))?.name;
  };
}
