/** The HTTP API, the probes, and Mendlog's console under /logs. */
import { createServer } from 'node:http';
import fastify, { type FastifyReply, type FastifyRequest } from 'fastify';
import { MendlogError, type MendlogNode } from 'mendlog';
import type { Logger } from 'pino';
import { z } from 'zod';
import type { UserOf } from './login.ts';
import { AuditEvent, type Trail } from './trail.ts';

const NewEvent = AuditEvent.omit({ actor: true });
const KeyHeader = z.object({ 'idempotency-key': z.string().min(1).max(100) });
const Search = z.object({ text: z.string().min(1).max(200), cursor: z.string().optional() });

interface Parts {
  readonly node: MendlogNode;
  readonly trail: Trail;
  readonly logger: Logger;
  readonly userOf: UserOf;
}

export function createApp({ node, trail, logger, userOf }: Parts) {
  const logs = node.handler('/logs', {
    authorize: (request) => userOf(request) === 'admin' && { name: 'admin', read: ['*'], observe: true },
  });
  const app = fastify({
    loggerInstance: logger,
    serverFactory: (own) =>
      createServer((request, response) => logs(request, response, () => own(request, response))),
  });
  app.server.on(
    'upgrade',
    (request, socket, head) => logs.upgrade(request, socket, head) || socket.destroy(),
  );

  const signedIn =
    (handle: (user: string, request: FastifyRequest, reply: FastifyReply) => unknown) =>
    async (request: FastifyRequest, reply: FastifyReply) => {
      const user = userOf(request.raw);
      if (user !== undefined) return await handle(user, request, reply);
      return reply.code(401).header('www-authenticate', 'Basic realm="audit"').send({ error: 'sign in' });
    };

  app.post(
    '/events',
    signedIn(async (actor, { body, headers }, reply) => {
      const key = KeyHeader.parse(headers)['idempotency-key'];
      const { version } = await trail.record({ ...NewEvent.parse(body), actor }, key);
      return reply.code(201).send({ version });
    }),
  );
  app.get(
    '/events',
    signedIn(async (actor, { query }) => {
      const { text, cursor } = Search.parse(query);
      const { rows, next } = await trail.search(actor, text, cursor);
      return { rows, next };
    }),
  );
  app.get(
    '/events/last',
    signedIn(async (actor) => ({ event: await trail.lastOf(actor) })),
  );
  app.get(
    '/login',
    signedIn((_user, _request, reply) => reply.redirect('/logs/')),
  );

  app.get('/livez', { logLevel: 'warn' }, async () => 'ok');
  app.get('/readyz', { logLevel: 'warn' }, async (_request, reply) => {
    const { isReady, reason = 'ok' } = await node.health();
    return reply.code(isReady ? 200 : 503).send(reason);
  });

  app.setErrorHandler((error, request, reply) => {
    if (error instanceof z.ZodError) return reply.code(400).send({ error: z.prettifyError(error) });
    if (!(error instanceof MendlogError)) throw error;
    request.log.warn({ err: error }, 'a call to the cluster failed');
    return reply.code(error.httpStatus).send({ error: error.code });
  });
  return app;
}
