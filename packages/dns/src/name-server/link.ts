import { programFile, type Clock, type Logger, type Random } from '@steppe/runtime';
import { makePrivateFolder, raceDeadline, SocketFolder, spawnHelper } from '@steppe/runtime/internal';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { NameServer } from './name-server.js';
import { receiveMessages, sendMessage, SOCKET_NAME, TO_AGENT, type FromAgent, type ToAgent } from './protocol.js';

/** These keep the process small. */
const NODE_FLAGS = ['--max-old-space-size=128', '--max-semi-space-size=1', '--v8-pool-size=1', '--no-opt'];
const START_MS = 15_000;
const RELEASE_MS = 2_000;

/** An agent's connection to the name server of its tasks. */
export interface NameServerLink {
  send(message: FromAgent): void;
  /** Ends the name server, unless it is a process that tasks still use. */
  release(): Promise<void>;
}

interface LinkDeps {
  readonly receive: (message: ToAgent) => void;
  readonly onClose: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Returns a function that connects to the name server, and starts it if there is none.
 * @param directory - for the socket; `undefined` if tasks end with the agent, which then needs no further process
 */
export function nameServerConnector(directory: string | undefined, deps: LinkDeps): () => Promise<NameServerLink> {
  if (directory === undefined) return async () => serveInAgent(deps);
  const sockets = new SocketFolder(directory);
  const open = async (): Promise<NameServerLink> => {
    const socket = connect(sockets.pathOf(SOCKET_NAME));
    await once(socket, 'connect');
    return linkOver(socket, deps);
  };
  return async () => {
    makePrivateFolder(directory);
    return open().catch(async () => {
      const program = findProgram(deps.logger);
      return program === undefined ? serveInAgent(deps) : launch(program, directory, deps.clock).then(open);
    });
  };
}

function findProgram(logger: Logger): string | undefined {
  try {
    return programFile({ packageName: '@steppe/dns', name: 'name-server', from: import.meta.url });
  } catch {
    logger.warn('tasks resolve no names while this agent is stopped, because its bundle lacks name-server.mjs');
    return undefined;
  }
}

async function launch(program: string, directory: string, clock: Clock): Promise<void> {
  const child = spawnHelper({ title: 'steppe-name-server', nodeFlags: NODE_FLAGS, program, directory });
  const ready = new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code, signal) => reject(new Error(`the name server has ended with ${signal ?? code}`)));
    child.stdout.once('data', resolve);
  });
  try {
    await raceDeadline({ clock, timeoutMs: START_MS }, () => ready);
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  }
  child.stdout.destroy();
  child.unref();
}

function linkOver(socket: Socket, { receive, onClose, clock }: LinkDeps): NameServerLink {
  receiveMessages(socket, TO_AGENT, receive);
  socket.once('close', onClose);
  return {
    send: (message) => sendMessage(socket, message),
    release: async () => {
      sendMessage(socket, { kind: 'stopping' });
      await raceDeadline({ clock, timeoutMs: RELEASE_MS }, () => once(socket, 'close')).catch(() => socket.destroy());
    },
  };
}

function serveInAgent({ receive, clock, random }: LinkDeps): NameServerLink {
  const server = new NameServer({ clock, random });
  server.setAgent(receive);
  return { send: (message) => server.receive(message), release: () => server.stop() };
}
