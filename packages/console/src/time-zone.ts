/** The zone in which a page shows times and reads dates: the viewer's, unless the link of a search names another. */
import { instantOf, offsetAt, timeZoneNamed } from '@mendlog/query';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

export const OWN_ZONE = new Intl.DateTimeFormat('en').resolvedOptions().timeZone;

const Context = createContext(OWN_ZONE);
export const ZoneProvider = Context.Provider;
export const useZone = () => useContext(Context);

/** How far the zone's clocks are ahead of UTC. `Date` knows that for the viewer's zone, without building a table. */
export function offsetMsAt(ms: number, zone: string): number {
  if (zone !== OWN_ZONE) return offsetAt(timeZoneNamed(zone), ms);
  return Math.round(-new Date(ms).getTimezoneOffset()) * 60_000;
}

/** Converts the value of a `datetime-local` input to an ISO time in UTC. */
export function isoIn(zone: string, value: string): string {
  const time = zone === OWN_ZONE ? value : instantOf(timeZoneNamed(zone), Date.parse(`${value}Z`));
  return new Date(time).toISOString();
}
