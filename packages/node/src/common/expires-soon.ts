/** When to warn that a token or certificate has to be replaced. */

const NOTICE_MS_MAX = 30 * 24 * 3600 * 1000;
const NOTICE_SHARE = 1 / 4;

export function expiresSoon(life: { createdMs: number; expiresMs: number }, nowMs: number): boolean {
  return life.expiresMs - nowMs < Math.min(NOTICE_MS_MAX, NOTICE_SHARE * (life.expiresMs - life.createdMs));
}
