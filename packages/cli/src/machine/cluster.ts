import { BUILD } from '@steppe/agent-core';
import type { AgentMember, ApiClient } from '@steppe/api';
import { whyNoSandbox } from '@steppe/apps/internal';
import { certificatesIn } from '@steppe/certificates/internal';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import { steppeVersionIn } from '@steppe/domain/internal';
import { SystemClock } from '@steppe/runtime';
import { clientTls, httpRequest } from '@steppe/runtime/http/internal';
import { isWildcard } from '@steppe/setup/internal';
import { isPrivateAddress, joinHostPort, oneLine } from '@steppe/values/internal';
import { readFileSync } from 'node:fs';
import * as v from 'valibot';
import { warnTo } from '../app/event-printer.js';
import { onlyCertificates, saveConnection } from '../setup/connection.js';
import type { CliIo } from '../shared/cli-io.js';
import { readBody } from '../shared/read-body.js';
import { serversOf, type Server } from './addresses.js';
import { readFacts, systemPath, type MachineFacts } from './machine-facts.js';
import type { Machine } from './machines.js';
import type { Region } from './obstacles.js';
import { script } from './scripts.js';

const PROBE_TIMEOUT_MS = 10_000;
const MAX_REPLY_BYTES = 65_536;
const AGENT = v.object({ stats: v.object({ runtime: v.object({ version: v.string() }) }) });

/** Whether a machine's agents trust one of the CAs in a file. */
export function sharesCa({ ca }: MachineFacts, file = ''): boolean {
  const trusted = onlyCertificates(ca);
  return file !== '' && certificatesIn(readFileSync(file, 'utf8')).some((each) => trusted.includes(String(each)));
}

export async function listLiveServers(client: ApiClient): Promise<readonly AgentMember[]> {
  const { Members, ServerRegion } = await client.get('/v1/agent/members');
  return Members.filter(({ Status, Tags }) => Status === 'alive' && Tags?.['region'] === ServerRegion);
}

/** Reads what a new machine is checked against. Lists that the token may not read are left empty. */
export async function readRegion(client: ApiClient): Promise<Region & { readonly servers: readonly Server[] }> {
  const members = await listLiveServers(client).catch(() => []);
  const nodes = await client.get('/v1/nodes').catch(() => []);
  const records = await client.get('/v1/steppe/machines').catch(() => []);
  const { header, body } = await client.send('GET', '/v1/status/peers?stale');
  const aheadMs = Date.parse(header('date') ?? '') - Date.now();
  await readBody(body, MAX_REPLY_BYTES);
  return {
    servers: serversOf(members),
    serverNames: members.map(({ Name }) => Name.replace(/\.[^.]*$/, '')),
    nodeNames: nodes.filter(({ Status }) => Status === 'ready').map(({ Name }) => Name),
    removedServers: records.filter(({ Removed }) => Removed).map(({ ServerID }) => ServerID),
    aheadMs,
  };
}

/** Lists the live servers of the region that run another version than this program. */
export async function listOtherVersions(client: ApiClient): Promise<readonly { name: string; version: string }[]> {
  return (await listLiveServers(client))
    .map(({ Name, Tags }) => ({ name: Name, version: steppeVersionIn(Tags?.['build']) ?? '' }))
    .filter(({ version }) => version !== BUILD.steppeVersion);
}

/** Finds the version of Node.js on a node, or else on the connected agent, if the token may read it. */
export async function findNodeVersion(client: ApiClient): Promise<string | undefined> {
  const nodes = await client.get('/v1/nodes').catch(() => []);
  const ready = nodes.filter(({ Status }) => Status === 'ready');
  const [nodeVersion] = ready.flatMap(({ Drivers }) => Drivers?.['node']?.Attributes?.['driver.node.version'] ?? []);
  if (nodeVersion !== undefined) return nodeVersion;
  const agent = tryDecodeValue(AGENT, await client.get('/v1/agent/self').catch(() => undefined));
  return /^node v([\d.]+)$/.exec(agent?.stats.runtime.version ?? '')?.[1];
}

/** Warns if a node has no sandbox. There is no warning if the nodes cannot be read. */
export async function warnOfMissingSandbox(client: ApiClient, name: string, io: CliIo): Promise<void> {
  const nodes = await client.get('/v1/nodes').catch(() => []);
  const node = nodes.find(({ Name, Status }) => Name === name && Status === 'ready');
  if (node !== undefined && node.Drivers['node']?.Attributes?.['driver.node.isolation']?.includes('sandbox') !== true)
    warnTo(io)(`The node ${name} has no sandbox, which apps need: ${oneLine(whyNoSandbox(node))}`);
}

/** Saves the connection to a first server. Its CA and token come over SSH, so the host key vouches for them. */
export async function connectTo({ shell, address: sshAddress }: Machine, io: CliIo): Promise<void> {
  const facts = await readFacts(shell);
  if (facts.server === undefined) return;
  const { address, outerAddress, bind, httpPort, region } = facts.server;
  const token = await shell.run(
    'read the management token',
    script('inspect', ['print_file', systemPath('server', 'token')]),
  );
  const [ca, tlsServerName] = [onlyCertificates(facts.ca), `server.${region}.nomad`];
  const urlOf = (host: string): string => `https://${joinHostPort(host, httpPort)}`;
  const tryHost = async (host: string): Promise<string> => {
    const request = {
      url: new URL('/v1/agent/health', urlOf(host)),
      tls: clientTls({ ca, serverName: tlsServerName }),
    };
    await httpRequest(request, { clock: new SystemClock(), timeoutMs: PROBE_TIMEOUT_MS, maxBytes: MAX_REPLY_BYTES });
    return host;
  };
  // A host name is preferred, because it stays valid when the address changes.
  const named = (await shell.findHost()).name ?? address;
  const attempts = [...new Set([named, outerAddress || address, address])].map((host) =>
    tryHost(host).catch(() => undefined),
  );
  let reached: string | undefined;
  for (const attempt of attempts) reached ??= await attempt;
  // A server that is bound to a private interface does not listen on the address that ssh has reached.
  const isOnOtherInterface = !isWildcard(bind) && bind !== sshAddress && isPrivateAddress(address);
  const url = urlOf(reached ?? (isOnOtherInterface ? address : named));
  saveConnection({ address: url, servers: [], ca, tlsServerName, token }, io);
  if (reached === undefined)
    warnTo(io)(
      `This workstation cannot reach ${url}. ${isOnOtherInterface ? 'Connect it to that network' : 'Open that port in the firewall'}, or correct "address" in the saved connection. The server has the address ${address}.`,
    );
}
