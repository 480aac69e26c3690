import { mkdtempSync, rmSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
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
  const directory = mkdtempSync(join(tmpdir(), 'steppe-engine-'));
  const socket = join(directory, 'engine.sock');
  const server = createServer((request, answer) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const text = Buffer.concat(chunks).toString();
      const isJson = request.headers['content-type'] === 'application/json';
      const path = (request.url ?? '').replace(/^\/v[\d.]+/, '');
      const body: unknown = isJson ? JSON.parse(text) : text;
      handle({ call: `${request.method} ${path}`, body, headers: request.headers, answer });
    });
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  return {
    endpoint: `unix://${socket}`,
    close: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
