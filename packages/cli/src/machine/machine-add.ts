import { BUILD } from '@steppe/agent-core';
import type { ApiClient } from '@steppe/api';
import { savedConnection } from '@steppe/setup';
import { invalidSettings, settingsOf } from '@steppe/setup/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { warnTo } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { connectionOf, createCommandClient, defineCommand, isAddressGiven, UsageError } from '../shared/command.js';
import { requireArgument } from '../shared/require-argument.js';
import { connectTo, findNodeVersion, listOtherVersions, remember, sharesCa, warnOfMissingSandbox } from './cluster.js';
import { activationStep, installationSteps, runSteppe } from './install.js';
import { readFacts } from './machine-facts.js';
import { changeMachines, planOf, SSH_FLAGS, type Machine, type Plan } from './machines.js';
import {
  chooseNode,
  fetchParts,
  packSteppe,
  releaseOf,
  steppeVersionOf,
  type Part,
  type Release,
} from './own-release.js';
import { missingPackages, platformOf } from './requirements.js';
import { chooseRoles, ROLE_FLAGS, setupArguments, type Roles } from './roles.js';

const FLAGS = {
  ...ROLE_FLAGS,
  ...SSH_FLAGS,
  'node-version': {
    kind: 'string',
    usage: 'version of Node.js, such as 24; default that of the nodes, or the newest with long-term support',
  },
} as const satisfies FlagTable;

type Flags = FlagValues<typeof FLAGS>;

interface Addition {
  readonly machine: Machine;
  readonly roles: Roles;
  readonly flags: Flags;
  readonly client: ApiClient;
  readonly io: CliIo;
}

/** As with `init -client`. */
const CLIENT_PORT_OFFSET = 10;

export const machineAdd = defineCommand({
  flags: FLAGS,
  takes: '<user@host>',
  help: 'Installs Steppe and Node.js on a machine over SSH, and starts its agent under systemd. Without a saved connection, the machine becomes the first server of a new cluster, and the connection is saved. Otherwise it joins that cluster as a client, or with -server as a server. Can be repeated.',
  hasOwnAdvice: true,
  run: ({ flags, args, io }) => {
    const destination = requireArgument(args, '<user@host>');
    const [invalid] = invalidSettings(settingsOf(flags, { name: 'any', address: '127.0.0.1' }));
    if (invalid !== undefined) throw new UsageError(`${invalid.cause} ${invalid.remedy}`);
    return changeMachines([destination], { flags, io }, ([machine]) => planAddition(machine, flags, io));
  },
});

async function planAddition(machine: Machine, given: Flags, io: CliIo): Promise<Plan> {
  const { destination, facts, address } = machine;
  const source = { flags: {}, io };
  const isConnected = isAddressGiven(source) || savedConnection(io.environment) !== undefined;
  const relation = sharesCa(facts, connectionOf(source).caCert) ? 'same' : 'other';
  const roles = chooseRoles(given, facts, isConnected ? relation : 'none');
  // The default of `init` is a private address, which a workstation often cannot reach. A tunnel has no useful one.
  const takesAddress = roles.isFirst && facts.server === undefined && !/^(?:$|127\.|::1$|fe80:)/.test(address);
  const flags = takesAddress ? { address, ...given } : given;
  const addition = { machine, roles, flags, client: createCommandClient(source), io };
  const etcd = roles.isServer && facts.server === undefined && flags.single !== true;
  const packages = missingPackages(destination, facts, { etcd, tasks: roles.isClient });
  if (!roles.isFirst) await checkCluster(addition);
  const release = await chooseRelease(addition);
  const name = release?.name ?? facts.current;
  const parts: Part[] = [];
  const plan = planOf(`On ${destination} (${facts.system}), this will:`, [
    ...installationSteps(machine, { packages, release, parts }, io),
    activationStep(machine, name, io),
    { text: describeSetup(addition).join('\n  - '), run: () => (roles.isFirst ? found : join)(addition, name) },
  ]);
  return {
    text: plan.text,
    apply: async () => {
      if (release !== undefined) parts.push(...(await fetchParts(release, facts.versions, io)));
      await plan.apply();
      const after = await readFacts(machine.shell);
      remember({ ...machine, facts: after }, io);
      // The connection to a new cluster has only just been saved.
      if (after.client !== undefined) await warnOfMissingSandbox(createCommandClient(source), after.client.name, io);
      io.writeOut(`${destination} is ready, as ${describeRoles(roles)}.\n`);
    },
  };
}

async function checkCluster({ client, io }: Addition): Promise<void> {
  const { address } = connectionOf({ flags: {}, io });
  await withErrorPrefix(
    `Nothing was changed, because you cannot add machines to the cluster at ${address}. To found another, pass -new-cluster.\n`,
    () => client.get('/v1/join-tokens'),
  );
  const [other] = await listOtherVersions(client).catch(() => []);
  if (other !== undefined)
    warnTo(io)(`The server ${other.name} runs version ${other.version}, and this program is ${BUILD.steppeVersion}.`);
}

/** `undefined` for a machine with agents, which only an upgrade may restart with other programs. */
async function chooseRelease({ machine, roles, flags, client, io }: Addition): Promise<Release | undefined> {
  const { facts, destination } = machine;
  const wanted = flags['node-version'];
  if ((facts.server ?? facts.client) === undefined) {
    // Compiled modules fit only one version, so all nodes should have the same.
    const usual = roles.isFirst ? undefined : await findNodeVersion(client);
    const platform = platformOf(facts);
    return releaseOf(await packSteppe(), await chooseNode(wanted ?? usual, [platform], io), platform);
  }
  const upgrade = `\`steppe machine upgrade ${destination}\``;
  if (facts.current === '')
    throw new Error(`Steppe was installed on ${destination} by other means. ${upgrade} takes it over.`);
  if (wanted !== undefined || steppeVersionOf(facts.current) !== BUILD.steppeVersion)
    warnTo(io)(`The machine keeps its versions of Steppe and Node.js (${facts.current}). ${upgrade} changes them.`);
  return undefined;
}

function describeRoles({ isFirst, isServer, isClient }: Roles): string {
  return [isServer && (isFirst ? 'the first server' : 'a server'), isClient && 'a client']
    .filter(Boolean)
    .join(' and ');
}

function describeSetup({ machine: { facts }, roles, flags, io }: Addition): readonly string[] {
  const units = [
    roles.isServer && !facts.server && 'steppe',
    roles.isClient && !facts.client && 'steppe-worker',
  ].filter(Boolean);
  const as = `as ${describeRoles(roles)}${flags.address === undefined ? '' : `, with the address ${flags.address}`}`;
  const action = roles.isFirst
    ? 'found a new cluster'
    : `join the cluster at ${connectionOf({ flags: {}, io }).address}`;
  return [
    `${(facts.server ?? facts.client) === undefined ? action : 'finish what is missing of its setup'}, ${as}`,
    units.includes('steppe') && 'create the user steppe',
    units.length > 0 && `write to /etc/steppe and /var/lib, and start ${units.join(' and ')} under systemd`,
    roles.isFirst &&
      !sharesCa(facts, savedConnection(io.environment)?.caCert) &&
      'save the connection on this workstation, with the management token',
  ].filter((line) => line !== false);
}

async function found({ machine, roles, flags, io }: Addition, name: string): Promise<void> {
  await runSteppe(
    machine,
    { name, args: ['init', ...setupArguments(flags, 'server'), `-client=${roles.isClient}`] },
    io,
  );
  await connectTo(machine, io);
}

async function join(addition: Addition, name: string): Promise<void> {
  const { roles, flags, machine } = addition;
  if (roles.isServer) await joinAs('server', name, addition);
  if (!roles.isClient) return;
  const { server, client } = await readFacts(machine.shell);
  const beside = server && {
    name: client?.name ?? server.name,
    'http-port': client?.httpPort ?? server.httpPort + CLIENT_PORT_OFFSET,
  };
  const pool = client && { 'node-pool': client.nodePool };
  await joinAs('client', name, { ...addition, flags: { ...pool, ...flags, ...beside } });
}

async function joinAs(
  role: 'server' | 'client',
  name: string,
  { machine, flags, client, io }: Addition,
): Promise<void> {
  const pool = role === 'client' ? (flags['node-pool'] ?? '') : '';
  const body = { Role: role, NodePool: pool, TTL: '15m', Description: `steppe machine add ${machine.destination}` };
  const token = await withErrorPrefix('Error creating join token: ', () => client.post('/v1/join-tokens', {}, body));
  try {
    const args = ['join', ...setupArguments(flags, role), token.Address, '-'];
    await runSteppe(machine, { name, args, input: token.Token }, io);
  } finally {
    // It expires soon anyway.
    await client.delete('/v1/join-token/{id}', { id: token.ID }).catch(() => undefined);
  }
}
