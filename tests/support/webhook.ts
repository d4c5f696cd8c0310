// A local server that stands in for a chat service's incoming webhook.
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { text } from 'node:stream/consumers';
import { eventually } from './eventually.ts';
import { listenLocally } from './listen.ts';

/** The first requests get the `failures`, and only later ones are recorded. */
export async function startWebhook(failures: (number | 'silence')[] = []) {
  const posts: { text: string; headers: IncomingHttpHeaders }[] = [];
  const server = createServer(async (request, response) => {
    const body = await text(request);
    const status = failures.shift() ?? 200;
    if (status === 200) posts.push({ text: JSON.parse(body).text, headers: request.headers });
    if (status !== 'silence') response.writeHead(status, { location: '/moved' }).end('ok');
  });
  return {
    url: `${await listenLocally(server)}/services/hidden`,
    posts,
    /** Resolves to the texts of all posts. */
    until: (count: number) =>
      eventually(
        `${count} posts`,
        () => posts.map(({ text }) => text),
        ({ length }) => length >= count,
      ),
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
