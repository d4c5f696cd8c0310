/** The reference server of Durable Streams as a process: `durable-streams-process.ts OPTIONS`. */
import { fromNpm } from './kits.ts';

interface Server {
  DurableStreamTestServer: new (options: object) => { start(): Promise<unknown> };
}

const { DurableStreamTestServer } = fromNpm<Server>('@durable-streams/server');
await new DurableStreamTestServer(JSON.parse(process.argv[2] ?? '{}')).start();
