import type { TaskApi } from '@steppe/client';
import { openBelow, using, type Directory } from '@steppe/client/files';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { createServer, type Server } from 'node:http';
import { basename, dirname } from 'node:path';

const SOCKET = 'api.sock';
/** As many as the HTTP port allows one client. Further ones are closed at once. */
const MAX_CONNECTIONS = 100;
/** Unanswered requests of one connection. Refused ones count too, because their responses queue up in memory. */
const MAX_PIPELINED = 16;

export interface ApiSocketDeps {
  readonly api: Pick<TaskApi, 'handle'>;
  /** Each returns a release function, or `undefined` if the job has exhausted its share. */
  readonly takeConnection: () => (() => void) | undefined;
  readonly takeRequest: () => (() => void) | undefined;
}

/** A unix socket in a directory of a task, on which the task reaches the HTTP API. */
export class ApiSocket {
  readonly #server: Server;
  /** Stays open, because the path of the socket begins with it. */
  readonly #directory: Directory;

  private constructor(server: Server, directory: Directory) {
    this.#server = server;
    this.#directory = directory;
  }

  /** @param secrets - the directory for the socket @throws system errors */
  static async open(secrets: string, deps: ApiSocketDeps): Promise<ApiSocket> {
    // Through the open directory, the path is short enough for a socket, wherever the data of the agent is.
    const directory = openBelow(dirname(secrets), [basename(secrets)]);
    const server = createLimitedServer(deps);
    const socket = new ApiSocket(server, directory);
    try {
      // An agent that was killed has left its socket behind.
      await directory.unlink(SOCKET);
      await once(server.listen({ path: directory.pathOf(SOCKET) }), 'listening');
      // The task may run as any user. The option `writableAll` would follow a symlink that it has put there meanwhile.
      using(directory.entry(SOCKET), (entry) => entry.chmod(0o777));
    } catch (error) {
      directory.explain(error);
      socket.close();
      throw error;
    }
    return socket;
  }

  /** Ends all connections and removes the socket. */
  close(): void {
    this.#server.close(() => this.#directory.close());
    this.#server.closeAllConnections();
  }
}

function createLimitedServer({ api, takeConnection, takeRequest }: ApiSocketDeps): Server {
  // With pipelining, one connection can have many requests. Queued ones get no event when it closes.
  const requests = new WeakMap<Socket, Set<() => void>>();
  const server = createServer((request, response) => {
    const open = requests.get(request.socket);
    if (open === undefined || open.size >= MAX_PIPELINED) return void request.socket.destroy();
    const release = takeRequest();
    const finish = (): void => release?.();
    open.add(finish);
    response.once('finish', () => {
      if (open.delete(finish)) finish();
    });
    if (release !== undefined) return api.handle(request, response);
    response.writeHead(429, { 'Content-Type': 'text/plain; charset=utf-8', Connection: 'close' });
    response.end('the job has too many open requests on this node');
  });
  server.maxConnections = MAX_CONNECTIONS;
  return server.on('connection', (connection: Socket) => {
    const release = takeConnection();
    if (release === undefined) return void connection.destroy();
    const open = new Set<() => void>();
    requests.set(connection, open);
    connection.once('close', () => {
      release();
      for (const each of open) each();
      open.clear();
    });
  });
}
