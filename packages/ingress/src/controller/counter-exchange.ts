// Reads the counters from the proxy, and tells the node's agent what follows from them.
import type { Clock } from '@steppe/runtime';
import { openHttpRequest } from '@steppe/runtime/http/internal';
import { withDeadline } from '@steppe/runtime/internal';
import { randomUUID } from 'node:crypto';
import { PRIVATE_PORT } from '../job/layout.js';
import type { RequestCounters } from './request-counters.js';
import { serveOnSocket } from './socket-server.js';

/** The proxy serves its metrics at this host. It is a secret, because the tasks of all namespaces can reach that port. */
export const METRICS_HOST: string = `${randomUUID()}.invalid`;
const TIMEOUT_MS = 20_000;

export const readCounters = (counters: RequestCounters, clock: Clock): Promise<void> =>
  withDeadline({ clock, timeoutMs: TIMEOUT_MS }, async (signal) => {
    const headers = { host: METRICS_HOST };
    const response = await openHttpRequest({ host: '127.0.0.1', port: PRIVATE_PORT, path: '/', headers, signal });
    if (response.statusCode === 200) return counters.read(linesOf(response.setEncoding('latin1')));
    response.destroy();
    throw new Error(`the proxy answers with the status ${response.statusCode}`);
  });

/** Unlike `readline`, this rejects if the response breaks off, so that half a reading is never taken for a whole one. */
async function* linesOf(chunks: AsyncIterable<string>): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of chunks) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

export const serveFailingApps = (counters: RequestCounters, socketPath: string): Promise<unknown> =>
  serveOnSocket(socketPath, (_, response) => {
    const apps = counters.failingApps();
    if (apps === undefined) response.writeHead(503).end('the counters of the proxy have not been read lately');
    else response.end(JSON.stringify(apps));
  });
