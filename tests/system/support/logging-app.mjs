// A web shop that logs to its standard streams: logging-app.mjs LOGGER FORMAT
//
// It writes its port to the file `port`, and ends after the request for /pay. FORCE_COLOR turns colours on.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';

const [logger, format] = process.argv.slice(2);
const hasColour = process.env.FORCE_COLOR === '1';

function chargeCard() {
  throw new RangeError('card declined');
}

/** Does the work of a request. That of /export lasts until the client gives up. */
async function work({ url }, response) {
  const endMs = Date.now() + 2500;
  while (url === '/report' && Date.now() <= endMs) await delay(endMs - Date.now() + 1);
  if (url === '/export') await once(response, 'close');
  if (url === '/pay') chargeCard();
}

/** Returns a request handler that writes its own request lines to `http`, and passes errors to `logError`. */
function handlerWith(http, logError) {
  return async (request, response) => {
    const startMs = Date.now();
    await work(request, response).catch((error) => {
      logError(error);
      response.statusCode = 500;
    });
    const [level, status] = response.destroyed ? ['warn', 499] : ['info', response.statusCode];
    http[level](`${request.method} ${request.url} ${status} ${Date.now() - startMs} ms`);
    response.end('done');
  };
}

/** Returns a time as the locale data have it, with the narrow space before PM that V8 replaces with a plain one. */
const americanTime = (date) => date.toLocaleTimeString('en-US').replace(' ', '\u202f');

const handlers = {
  async pino() {
    const { default: pino } = await import('pino');
    const { default: pretty } = await import('pino-pretty');
    const singleLine = format === 'one-line';
    const options = { colorize: hasColour, translateTime: 'SYS:standard', singleLine };
    const http = pino({}, format === 'json' ? undefined : pretty(options)).child({ module: 'http' });
    const db = http.child({ module: 'db' });
    // pino-pretty spreads an Error over several lines even with singleLine.
    return handlerWith(http, (error) =>
      db.error(singleLine ? { stack: error.stack } : error, 'checkout failed'),
    );
  },

  async winston() {
    const { default: winston } = await import('winston');
    const { colorize, combine, json, printf, simple, timestamp } = winston.format;
    const textWith = (timeOf) => [
      timestamp({ format: () => timeOf(new Date()) }),
      printf((info) =>
        [`${info.timestamp} ${info.level}: ${info.message}`, info.stack ?? []].flat().join('\n'),
      ),
    ];
    const formats = {
      json: [timestamp(), json()],
      simple: [timestamp(), simple()],
      'en-CA': textWith((now) => now.toLocaleString('en-CA')),
      'en-US': textWith((now) => `${now.toLocaleDateString('sv')} ${americanTime(now)}`),
    };
    const log = winston.createLogger({
      format: combine(...(hasColour ? [colorize({ all: true })] : []), ...formats[format]),
      transports: [new winston.transports.Console()],
    });
    return handlerWith(log, ({ stack }) => log.error('checkout failed', { stack }));
  },

  async morgan() {
    const { default: express } = await import('express');
    const { default: morgan } = await import('morgan');
    return express()
      .use(morgan(format))
      .use(async (request, response) => {
        await work(request, response);
        if (!response.destroyed) response.send('done');
      });
  },

  async koa() {
    const { default: Koa } = await import('koa');
    const { default: koaLogger } = await import('koa-logger');
    return new Koa()
      .use(koaLogger())
      .use(async (context) => {
        await work(context.req, context.res);
        context.body = 'done';
      })
      .callback();
  },
};

const server = createServer(await handlers[logger]());
server.on('request', ({ url }, response) => url === '/pay' && response.once('close', () => server.close()));
server.listen(0, '127.0.0.1', () => writeFileSync('port', `${server.address().port}`));
