import { describe, test } from '@jest/globals';
import { ContainerEngine } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';

type EngineOptions = NonNullable<Parameters<typeof ContainerEngine.start>[0]>;
export type EngineKind = NonNullable<EngineOptions['kind']>;

/** Starts engines, and declares a suite for each, or says why it is skipped. `STEPPE_TEST_ENGINE` leaves out all other engines. */
export async function describeEngines(
  title: string,
  engines: readonly (EngineOptions & { readonly kind: EngineKind })[],
  suite: (engine: ContainerEngine, kind: EngineKind) => void,
): Promise<void> {
  const wanted = engines.filter(({ kind }) => kind.endsWith(process.env['STEPPE_TEST_ENGINE'] ?? ''));
  const started = await Promise.all(
    wanted.map(async (each) => [each.kind, await ContainerEngine.start({ ...each, ownNetwork: true })] as const),
  );
  for (const [kind, engine] of started) {
    if (typeof engine !== 'string') describe(`${title} with ${kind}`, () => suite(engine, kind));
    else describe.skip(`${title} (skipped: cannot run ${kind}: ${engine})`, () => test('run', () => undefined));
  }
}

interface Address {
  readonly host: string;
  readonly port: number;
}

/** Accepts connections on a socket that it is sent, and connects them to an address in its own network namespace. */
const RELAY = `process.on('disconnect', () => process.exit()).on('message', (address, server) => {
  const net = require('node:net');
  const accept = (outer) => {
    const inner = net.connect({ ...address, allowHalfOpen: true });
    for (const [from, to] of [[outer, inner], [inner, outer]]) from.on('error', () => to.destroy()).pipe(to);
  };
  net.createServer({ allowHalfOpen: true }, accept).listen(server, () => process.send('listening'));
})`;

/** Makes an address in the network namespace of an engine reachable for the tests. */
export async function relay(
  { enter }: ContainerEngine,
  outside: Address,
  inside: Address,
): Promise<{ readonly port: number; readonly close: () => void }> {
  const server = createServer().listen(outside);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const [program, ...args] = [...enter, process.execPath, '-e', RELAY];
  const child = spawn(program ?? '', args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  child.send(inside, server);
  await once(child, 'message');
  server.close();
  return { port, close: () => void child.kill() };
}
