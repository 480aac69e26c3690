import { chunks, defineRoute, json, stream, type ByteSink } from '@steppe/agent';
import { ExpressContribution, HttpRouteContribution } from '@steppe/agent/di';
import type express from 'express';
import { ContainerModule } from 'inversify';
import { once } from 'node:events';
import { request, type IncomingMessage, type RequestOptions } from 'node:http';
import { createRequire } from 'node:module';
import { text } from 'node:stream/consumers';
import { WebSocket } from 'ws';

/** Loads packages without their types, which would slow down every type check. */
const require = createRequire(import.meta.url);

export const EXPRESSES = [
  ['Express 4', require('express4') as typeof express],
  ['Express 5', require('express') as typeof express],
] as const;

type Factory = (...options: readonly object[]) => express.RequestHandler;

export function middleware(name: string, ...given: readonly object[]): express.RequestHandler {
  const exported = require(name) as Factory & { readonly rateLimit?: Factory };
  return (exported.rateLimit ?? exported)(...given);
}

export const beforeApi = (handler: express.RequestHandler): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(ExpressContribution).toConstantValue({ order: -1, mount: (app) => void app.use(handler) });
  });

/** The streams of `/v1/ext/test/stream`, oldest first. */
export const sinks: ByteSink[] = [];

async function* lineThenSilence(signal: AbortSignal): AsyncGenerator<Uint8Array> {
  yield Buffer.from('first\n');
  if (!signal.aborted) await once(signal, 'abort');
}

export const testRoutes = new ContainerModule(({ bind }) => {
  const open = { methods: ['GET'], acl: undefined, summary: 'Serve a test.' } as const;
  const routes = [
    defineRoute({
      ...open,
      path: '/v1/ext/test/socket/:name',
      webSocket: true,
      handle: ({ token }) =>
        stream('text/plain', async (sink) => void sink.write(Buffer.from(token ? 'token\n' : 'hello\n'))),
    }),
    defineRoute({
      ...open,
      path: '/v1/ext/test/stream',
      handle: () =>
        stream('text/plain', async (sink, { signal }) => {
          sinks.push(sink);
          for await (const line of lineThenSilence(signal)) sink.write(line);
        }),
    }),
    defineRoute({
      ...open,
      path: '/v1/ext/test/chunks',
      handle: ({ signal }) => chunks(lineThenSilence(signal), { 'Content-Type': 'text/plain' }),
    }),
    defineRoute({
      ...open,
      path: '/v1/ext/test/headers',
      handle: () => json({}, { Vary: 'Accept', 'Set-Cookie': 'route=1', 'Cache-Control': 'public, max-age=60' }),
    }),
  ];
  bind(HttpRouteContribution).toConstantValue({ routes });
});

export const SOCKET = '/v1/ext/test/socket/a';
export const H2C = { Connection: 'Upgrade, HTTP2-Settings', Upgrade: 'h2c', 'HTTP2-Settings': '' };

interface Answer extends Pick<IncomingMessage, 'headers'> {
  readonly status: number | undefined;
  readonly body: string;
}

const read = async (reply: IncomingMessage): Promise<Answer> => ({
  status: reply.statusCode,
  headers: reply.headers,
  body: await text(reply),
});

export const openReply = (url: string, options: RequestOptions = {}, body = ''): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => request(url, options, resolve).on('error', reject).end(body));

export const ask = (...given: Parameters<typeof openReply>): Promise<Answer> => openReply(...given).then(read);

/** Opens a WebSocket. The body is its first message, or that of the refusal. */
export function shakeHands(url: string, headers: Record<string, string> = {}, first?: object): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const socket = new WebSocket(url, { headers }).on('error', reject);
    socket.on('open', () => first && socket.send(JSON.stringify(first)));
    socket.on('unexpected-response', (_, reply) => resolve(read(reply)));
    socket.on('upgrade', (reply) =>
      socket.once('message', (data: Buffer) => {
        resolve({ status: reply.statusCode, headers: reply.headers, body: data.toString() });
        socket.close();
      }),
    );
  });
}
