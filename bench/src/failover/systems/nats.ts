/** NATS JetStream with a connection to each server, because a single one takes minutes to leave a frozen server. */
import { fromNpm } from '../../comparison/kits.ts';
import { roundRobin } from '../../comparison/system.ts';
import {
  addStream,
  connectTo,
  type JetStream,
  startNats,
  nats as system,
} from '../../comparison/systems/nats.ts';
import { type Contender, WRITE_TIMEOUT_MS, WRITTEN_IN_GO } from '../contender.ts';

const STREAM = 'bench';

export const nats: Contender = {
  system,
  client: `@nats-io/jetstream, a connection to each server in turn, timeout ${WRITE_TIMEOUT_MS} ms`,
  noHungDisk: WRITTEN_IN_GO,

  async start(site) {
    const addresses = await startNats(site);
    await site.processes.until(() => this.leader(addresses));
    return addresses;
  },

  async leader(addresses) {
    const connection = await connectTo(roundRobin(addresses, 0));
    return await addStream(connection, STREAM).finally(() => connection.close());
  },

  async connect(addresses, nextValue) {
    const { jetstream } = fromNpm<JetStream>('@nats-io/jetstream');
    const connections = await Promise.all(addresses.map(connectTo));
    const clients = connections.map((one) => jetstream(one, { timeout: WRITE_TIMEOUT_MS }));
    return (n) => roundRobin(clients, n).publish(STREAM, nextValue());
  },
};
