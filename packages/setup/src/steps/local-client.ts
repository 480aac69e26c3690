import { parseJoinToken } from '@steppe/certificates/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { rmSync } from 'node:fs';
import * as v from 'valibot';
import { createJoinToken, type Administration } from '../cluster/administration.js';
import { callAgent } from '../cluster/agent-api.js';
import type { InitFlags, JoinFlags } from '../commands/flags.js';
import type { Problem } from '../errors.js';
import type { SetupHost } from '../machine/setup-host.js';
import { layoutOf } from '../plan/layout.js';
import { invalidSettings, settingsOf, type Settings } from '../plan/settings.js';
import { enlist } from './enlist.js';
import { readInstallation } from './installation.js';
import { surveyMachine } from './survey.js';

/** The client of `init -client` is an agent of its own: isolating tasks needs root, which a server should not have. */
const HTTP_PORT_OFFSET = 10;
const TOKEN_TTL = '5m';
const NODES = v.array(v.object({ Name: v.string(), Status: v.string() }));

function clientFlags(init: InitFlags, server: Settings, isRepeat: boolean): JoinFlags {
  const { systemd = false, dir } = init;
  const { name, datacenter, address, bind, httpPort } = server;
  return {
    systemd,
    ...(dir !== undefined && { dir }),
    ...((!isRepeat || init['outer-address'] !== undefined) && { 'outer-address': server.outerAddress }),
    ...((!isRepeat || init['close-ports'] !== undefined) && { 'close-ports': server.closesPorts }),
    ...(!isRepeat && { name, datacenter, address, bind, 'http-port': httpPort + HTTP_PORT_OFFSET }),
  };
}

export async function checkLocalClient(
  init: InitFlags,
  server: Settings,
  host: SetupHost,
): Promise<readonly Problem[]> {
  if (invalidSettings(server).length > 0) return [];
  const layout = layoutOf('client', init.dir, host);
  const earlier = readInstallation(layout, host);
  const flags = clientFlags(init, server, earlier !== undefined);
  const { problems } = await surveyMachine({ layout, flags, earlier, wanted: settingsOf(flags, server) }, host);
  return problems.map(({ cause, remedy }) => ({ cause: `For the client agent: ${cause}`, remedy }));
}

/** Joins a client agent to the server on this machine. */
export async function addLocalClient(
  { init, server, administration }: { init: InitFlags; server: Settings; administration: Administration },
  host: SetupHost,
): Promise<void> {
  const layout = layoutOf('client', init.dir, host);
  const isRepeat = readInstallation(layout, host) !== undefined;
  const name = isRepeat || init.restore === undefined ? server.name : await findFreeName(server.name, administration);
  const flags = clientFlags(init, { ...server, name }, isRepeat);
  const token = parseJoinToken(await createJoinToken(administration, 'client', TOKEN_TTL));
  const { host: address, port } = administration.api;
  await enlist({ layout, flags, server: { host: address, port }, token }, host);
  // The saved connection is not changed, so it keeps pointing to the server.
  rmSync(layout.pendingJoin, { force: true });
}

/**
 * Finds a name that no live node has. A restored region still lists the lost machine's node, often with the wanted
 * name, and the servers refuse a duplicate unless that node is down.
 */
async function findFreeName(wanted: string, { api, token }: Administration): Promise<string> {
  const { body } = await callAgent(api, '/v1/nodes', { token });
  const taken = new Set(tryDecodeJson(NODES, body)?.flatMap(({ Name, Status }) => (Status === 'down' ? [] : Name)));
  let name = wanted;
  for (let number = 2; taken.has(name); number += 1) name = `${wanted}-${number}`;
  return name;
}
