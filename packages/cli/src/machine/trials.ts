import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { formatEndpoint, tryConnection, type Endpoint } from '@steppe/setup/internal';
import type { RemoteShell } from './remote-shell.js';
import { script } from './scripts.js';

/** Long enough for two lost packets. */
const WAIT_SECONDS = 5;

/** Real TCP connections to and from a machine on which nothing is installed yet. `undefined` means that it cannot be tried. */
export interface Trials {
  /** The targets that the machine reaches, each with its local address for that, which may be empty. */
  readonly dial: (targets: readonly Endpoint[]) => Promise<ReadonlyMap<Endpoint, string> | undefined>;
  /** The ports of the machine that a party does not reach at an address. */
  readonly findClosed: (
    from: 'server' | 'workstation',
    host: string,
    ports: readonly number[],
  ) => Promise<readonly number[] | undefined>;
}

export const trialsOf = (shell: RemoteShell, client: ApiClient): Trials => ({
  dial: (targets) => dial(shell, targets),
  findClosed: async (from, host, ports) => {
    const end = new AbortController();
    let isRefused = false;
    const connect = (port: number): void => {
      if (from === 'workstation') return void tryConnection({ host, port });
      // Every version of a server opens a connection for this request. It fails, because no agent answers.
      void client
        .put('/v1/agent/join', { address: [formatEndpoint({ host, port })] }, undefined, { signal: end.signal })
        .catch((error: unknown) => (isRefused ||= error instanceof UnexpectedResponse));
    };
    const closed = await listen(shell, ports, connect).finally(() => end.abort());
    return isRefused ? undefined : closed;
  },
});

async function dial(shell: RemoteShell, targets: readonly Endpoint[]): ReturnType<Trials['dial']> {
  const pathOf = ({ host, port }: Endpoint): string => `${host}/${port}`;
  const lines: string[] = [];
  const call = ['dial', WAIT_SECONDS, ...new Set(targets.map(pathOf))];
  await shell.run('try connections', script('inspect', call), { onLine: (line) => lines.push(line) });
  if (lines.includes('unknown')) return undefined;
  const sources = new Map(lines.map((line) => [line.split(' ')[0], line.split(' ')[1] ?? '']));
  const reached = targets.filter((target) => sources.has(pathOf(target)));
  return new Map(reached.map((target) => [target, sources.get(pathOf(target)) ?? '']));
}

/** A refused connection proves nothing, because another host may have the same private address. So the machine listens. */
async function listen(
  shell: RemoteShell,
  ports: readonly number[],
  connect: (port: number) => void,
): Promise<readonly number[] | undefined> {
  const lastLines = new Map<number, string>();
  const onLine = (line: string): void => {
    const [first, ...rest] = line.split(' ');
    const port = Number(first);
    if (!ports.includes(port)) return;
    if (!lastLines.has(port)) connect(port);
    lastLines.set(port, rest.join(' '));
  };
  await shell.run('try connections', script('inspect', ['listen', WAIT_SECONDS, ...ports]), { onLine });
  const silent = ports.filter((port) => lastLines.get(port) === 'silent');
  return silent.length > 0 || ports.every((port) => lastLines.get(port) === 'heard') ? silent : undefined;
}
