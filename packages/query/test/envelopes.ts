// Wraps a log line in the envelope of each transport, such as syslog or journald. Where a transport has a level for
// the whole stream, that is "warn".

const json = JSON.stringify;
const journal = (MESSAGE: unknown, time: string) =>
  json({ __REALTIME_TIMESTAMP: `${Date.parse(time)}000`, PRIORITY: '4', _HOSTNAME: 'web1', MESSAGE });
const docker = (line: string, time: string) => json({ log: `${line}\n`, stream: 'stderr', time });

export const ENVELOPES: Record<string, (line: string, time: string) => string> = {
  docker,
  cri: (line, time) => `${time} stderr F ${line}`,
  compose: (line) => `shop-1  | ${line}`,
  kubectl: (line) => `[pod/shop-0/shop] ${line}`,
  'syslog 5424': (line, time) => `<28>1 ${time} web1 shop 3 - - ${line}`,
  'syslog 3164': (line) => `<28>Dec 30 08:00:00 web1 shop[3]: ${line}`,
  rsyslog: (message, timereported) => json({ message, fromhost: 'web1', priority: 'warning', timereported }),
  journald: journal,
  'journald with colours': (line, time) => journal([...Buffer.from(`\x1b[31m${line}\x1b[0m`)], time),
  gelf: (short_message, time) =>
    json({ version: '1.1', host: 'web1', short_message, timestamp: Date.parse(time) / 1000, level: 4 }),
  pm2: (message, timestamp) => json({ message, timestamp, process_id: 0, app_name: 'shop' }),
  'google cloud': (textPayload, timestamp) => json({ textPayload, timestamp, severity: 'WARNING' }),
  vector: (message, timestamp) =>
    json({ file: 'a.log', host: 'web1', message, source_type: 'file', timestamp }),
  'vector syslog': (message, timestamp) =>
    json({ message, severity: 'warning', source_type: 'syslog', timestamp }),
  'fluent bit': (log, timestamp) => json({ timestamp, log }),
  logstash: (message, time) => json({ '@timestamp': time, '@version': '1', message }),
  filebeat: (message, time) => json({ '@timestamp': time, message, log: { offset: 7 } }),
  otlp: (body, time) => json({ time, body, attributes: { 'log.file.name': 'a.log' } }),
  loki: (message, time) => json({ time, message, labels: { job: 'shop', level: 'warn' } }),
  'fluent bit in loki': (log, time) => json({ log, time, labels: { job: 'shop' } }),
  'fluent bit in otlp': (log, time) =>
    json({ time, body: { log }, attributes: { 'k8s.pod.name': 'shop-0' } }),
  'docker in otlp': (line, time) => json({ time, body: docker(line, time) }),
};
