import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { formatEndpoint, tryConnection, type Endpoint } from '@steppe/setup/internal';
import type { RemoteShell } from './remote-shell.js';
import { script } from './scripts.js';

/** The timeout of a probe, which is long enough for two lost packets. */
const WAIT_SECONDS = 5;

/**
 * Tests real TCP connections to and from a machine on which nothing is installed yet. A result of `undefined` means
 * that the test was not possible.
 */
export interface ConnectivityProbe {
  /** Connects from the machine. Maps each target that it reaches to the source address, which may be empty. */
  readonly dial: (targets: readonly Endpoint[]) => Promise<ReadonlyMap<Endpoint, string> | undefined>;
  /** Connects to the machine at `host`, and returns the ports that cannot be reached. */
  readonly findClosed: (
    from: 'server' | 'workstation',
    host: string,
    ports: readonly number[],
  ) => Promise<readonly number[] | undefined>;
}

export const createProbe = (shell: RemoteShell, client: ApiClient): ConnectivityProbe => ({
  dial: (targets) => dial(shell, targets),
  findClosed: async (from, host, ports) => {
    const end = new AbortController();
    let isRefused = false;
    const connect = (port: number): void => {
      if (from === 'workstation') return void tryConnection({ host, port });
      // This request makes a server of any version connect to the address. The join itself fails, because no agent
      // listens there.
      void client
        .put('/v1/agent/join', { address: [formatEndpoint({ host, port })] }, undefined, { signal: end.signal })
        .catch((error: unknown) => (isRefused ||= error instanceof UnexpectedResponse));
    };
    const closed = await listen(shell, ports, connect).finally(() => end.abort());
    return isRefused ? undefined : closed;
  },
});

async function dial(shell: RemoteShell, targets: readonly Endpoint[]): ReturnType<ConnectivityProbe['dial']> {
  const pathOf = ({ host, port }: Endpoint): string => `${host}/${port}`;
  const lines: string[] = [];
  const call = ['dial', WAIT_SECONDS, ...new Set(targets.map(pathOf))];
  await shell.run('try connections', script('inspect', call), { onLine: (line) => lines.push(line) });
  if (lines.includes('unknown')) return undefined;
  const sources = new Map(lines.map((line) => [line.split(' ')[0], line.split(' ')[1] ?? '']));
  const reached = targets.filter((target) => sources.has(pathOf(target)));
  return new Map(reached.map((target) => [target, sources.get(pathOf(target)) ?? '']));
}

/**
 * Listens on the machine's ports, and returns those at which no connection arrives. A refused connection would prove
 * nothing, because another host may have the same private address.
 */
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
