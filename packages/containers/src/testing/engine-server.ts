import { createTempDirectory, MockServer } from '@steppe/testing';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';

/** A request that the engine has received. */
export interface ReceivedCall {
  /** Such as `GET /info`, without the version. */
  readonly call: string;
  readonly body: unknown;
  readonly headers: IncomingMessage['headers'];
  readonly answer: ServerResponse;
}

export interface EngineServer {
  /** For the setting `endpoint`. */
  readonly endpoint: string;
  close(): Promise<void>;
}

/** Offers an engine on a socket of its own. */
export async function serveEngine(handle: (call: ReceivedCall) => void): Promise<EngineServer> {
  const socketPath = join(createTempDirectory(), 'engine.sock');
  const server = await MockServer.start(
    (request, answer) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        const text = Buffer.concat(chunks).toString();
        const isJson = request.headers['content-type'] === 'application/json';
        const path = (request.url ?? '').replace(/^\/v[\d.]+/, '');
        const body: unknown = isJson ? JSON.parse(text) : text;
        handle({ call: `${request.method} ${path}`, body, headers: request.headers, answer });
      });
    },
    { socketPath },
  );
  return { endpoint: server.url, close: () => server.close() };
}
