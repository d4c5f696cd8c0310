/** Audit events of 60 kinds, with about 600 nested fields in all. An event has about 40 of them, and some are optional. */
import { type SeededValues, seededValues } from './seeded-values.ts';

const KINDS = 60;
const SECTIONS = ['request', 'response', 'previous'];
const RESOURCES =
  `volume bucket instance network address queue topic table index role policy key image snapshot route
  gateway cluster task stream alarm`.split(/\s+/);

function attributesOf({ below, pick, hex }: SeededValues): Record<string, () => unknown> {
  return {
    id: () => hex(8),
    name: () => `${pick(RESOURCES)}-${below(40)}`,
    size: () => below(1000),
    state: () => pick(['ready', 'pending', 'stopped', 'failed']),
    isEncrypted: () => below(5) > 0,
    tags: () => [pick(['production', 'staging', 'test'])],
    limits: () => ({ soft: 100, hard: pick([200, 500]) }),
    revision: () => below(9),
    owner: () => (below(4) === 0 ? undefined : `team-${below(12)}`),
  };
}

export function* generatedEvents(lines: number): Generator<string> {
  const values = seededValues();
  const { below, pick, hex } = values;
  const attributes = Object.entries(attributesOf(values));
  const resource = (): object => Object.fromEntries(attributes.map(([name, value]) => [name, value()]));
  const kinds = Array.from({ length: KINDS }, (_, kind) => ({
    message: `${pick(['describe', 'update', 'create', 'delete'])} ${RESOURCES[kind % RESOURCES.length]}`,
    resources: SECTIONS.map((_, i) => RESOURCES[i === 0 ? kind % RESOURCES.length : below(RESOURCES.length)]),
  }));
  for (let i = 0, time = 1_798_000_000_000; i < lines; i++, time += below(80)) {
    const { message, resources = [] } = pick(kinds) ?? {};
    yield JSON.stringify({
      time: new Date(time),
      level: below(50) === 0 ? 'error' : 'info',
      message,
      eventId: [8, 4, 4, 4, 12].map(hex).join('-'),
      actor: { name: `service-${below(1 + below(300))}`, session: { hasSecondFactor: below(3) === 0 } },
      source: { region: pick(['eu-1', 'eu-2', 'us-1']), address: `203.0.113.${below(255)}` },
      ...Object.fromEntries(resources.map((name, at) => [SECTIONS[at], { [String(name)]: resource() }])),
      tookMs: below(1 + below(900)),
    });
  }
}
