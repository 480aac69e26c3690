import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';

/** Serves HTTP on a Unix socket, which replaces that of an earlier process. */
export async function serveOnSocket(path: string, listener: RequestListener): Promise<Server> {
  const server = createServer(listener);
  rmSync(path, { force: true });
  await once(server.listen(path), 'listening');
  return server;
}
