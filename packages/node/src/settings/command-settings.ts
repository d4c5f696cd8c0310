/**
 * The settings that only the CLI commands interpret. A program that embeds a node passes them in another form, or not
 * at all.
 */
import { z } from 'zod';
import { parseListen } from '../common/parse-addresses.ts';
import { integer, parsedBy, setting, text } from './setting.ts';

/** The demo uses seven more ports after the base port. */
const BASE_PORT_MAX = 65_535 - 7;
const Address = parsedBy(parseListen);

export const COMMAND_SETTINGS = {
  id: text({ flag: '--id', form: 'text', expected: 'a name', meaning: 'ID of this node (`serve`)' }),
  dataDir: text({
    flag: '--data',
    form: 'path',
    expected: 'a directory',
    meaning: 'data directory, created if missing (`serve`, demo)',
  }),
  listen: setting(z.union([Address, z.array(Address).min(1).max(100)]).optional(), {
    flag: '--listen',
    form: 'list',
    expected: 'an address such as 127.0.0.1:8081, or a list of them',
    meaning: 'listen addresses: one for `serve`, one or more for `gateway`',
  }),
  peers: setting(z.record(z.string().min(1).max(100), z.url({ protocol: /^https?$/ })).optional(), {
    flag: '--peer',
    form: 'urls',
    expected: 'URLs by node id, such as {"node1": "http://127.0.0.1:8081"}',
    meaning: 'the nodes of the cluster (`serve`, `gateway`)',
  }),
  secretFile: text({
    flag: '--secret-file',
    form: 'path',
    expected: 'a file',
    meaning: 'cluster secret file; alternatively, set `MENDLOG_CLUSTER_SECRET`',
  }),
  previousSecretFile: text({
    form: 'path',
    expected: 'a file',
    meaning: 'the secret that is being rotated out; alternatively, set `MENDLOG_PREVIOUS_SECRET`',
  }),
  ports: {
    base: integer([1, BASE_PORT_MAX], 8080, {
      flag: '--base-port',
      meaning: 'first of the eight demo ports: gateway, three nodes, gateway',
    }),
  },
};
