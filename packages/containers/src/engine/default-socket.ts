import { join } from 'node:path';

export interface SocketContext {
  readonly uid: number;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Whether the agent may connect to a socket. */
  readonly access: (path: string) => 'allowed' | 'denied' | 'missing';
}

/** The system's Docker, or else a rootless one of the agent's user. */
export function dockerSocket(context: SocketContext): string {
  return firstUsable(['/var/run/docker.sock', ...rootlessSockets('docker.sock', context)], context);
}

/** The Podman of the agent's user. */
export function podmanSocket(context: SocketContext): string {
  const name = 'podman/podman.sock';
  return firstUsable(context.uid === 0 ? [join('/run', name)] : rootlessSockets(name, context), context);
}

/** System services have no `XDG_RUNTIME_DIR`. Root never gets these, because their owner would see all secrets. */
function rootlessSockets(name: string, { uid, environment }: SocketContext): readonly string[] {
  const directories = uid === 0 ? [] : [`/run/user/${uid}`, environment['XDG_RUNTIME_DIR'] ?? ''];
  return directories.filter((directory) => directory.startsWith('/')).map((directory) => join(directory, name));
}

/** Without a usable socket, one that exists gives the more helpful error. */
function firstUsable(paths: readonly string[], { access }: SocketContext): string {
  const path = paths.find((each) => access(each) === 'allowed') ?? paths.find((each) => access(each) === 'denied');
  return `unix://${path ?? paths[0]}`;
}
