import { CLUSTER_KEY, type BuiltAgent, type Cluster } from '@steppe/test/kit';
import { ownLoopbackHost } from '@steppe/testing';
import { call } from './http-call.js';

const ASK_AGAIN_MS = 20;

export const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Adds servers that store the state of a region together, with further content of their `server` blocks. */
export function addServers(cluster: Cluster, count: number, settings = ''): readonly BuiltAgent[] {
  const hosts = Array.from({ length: count }, () => ownLoopbackHost());
  const config = `
    server {
      enabled = true
      bootstrap_expect = ${count}
      encrypt = "${CLUSTER_KEY}"
      ${count > 1 ? `server_join {\nretry_join = ${JSON.stringify(hosts)}\nretry_interval = "1s"\n}` : ''}
      ${settings}
    }`;
  return hosts.map((host, i) => cluster.add({ name: `server-${i}`, host, config }));
}

/** Resolves when the new servers agree on a leader. */
export async function startServers(cluster: Cluster, count: number, settings = ''): Promise<readonly BuiltAgent[]> {
  const servers = addServers(cluster, count, settings);
  await cluster.start();
  await agreedLeader(servers);
  return servers;
}

/** Repeats the write until it succeeds. A new `version` makes it a change. */
export async function writeNamespace({ url }: BuiltAgent, name: string, version: number): Promise<void> {
  const body = { Name: name, Description: `${version}` };
  for (; ; await pause(ASK_AGAIN_MS)) {
    const { status, text } = await call(`${url}/v1/namespace/${name}`, { body });
    if (status === 200) return;
    if (status === 0) throw new Error(`${url} does not answer: ${text}`);
  }
}

/** Waits until all servers agree on a leader. */
export async function agreedLeader(servers: readonly BuiltAgent[]): Promise<BuiltAgent> {
  for (;;) {
    const replies = await Promise.all(servers.map((server) => server.request('/v1/status/leader')));
    const known = new Set(replies.map(({ text }) => text));
    const leader = servers.find(({ host }) => known.has(`"${host}:4647"`));
    if (known.size === 1 && leader !== undefined) return leader;
    await pause(ASK_AGAIN_MS);
  }
}
