import { MendlogError } from '@mendlog/core';

/** Normalizes an origin to the form that browsers send. Throws BAD_CONFIG. */
export function originOf(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isOrigin = url !== undefined && /^[a-z][a-z0-9+.-]*:\/\/[^/?#@*]+\/?$/i.test(text);
  if (!isOrigin)
    throw new MendlogError('BAD_CONFIG', `invalid origin "${text}": expected e.g. https://app.example.com`);
  // URL reports no origin for browser-specific schemes such as chrome-extension:.
  return (url.origin === 'null' ? text.replace(/\/$/, '') : url.origin).toLowerCase();
}
