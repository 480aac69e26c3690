import { BUILD } from '@steppe/agent-core';
import type { ApiClient } from '@steppe/api';
import { findTraefikPath } from '@steppe/operations/backups/internal';
import { savedConnection } from '@steppe/setup';
import {
  formatEndpoint,
  INIT_FLAGS,
  invalidSettings,
  refuseIfAny,
  settingsOf,
  type Endpoint,
} from '@steppe/setup/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { warnTo } from '../app/event-printer.js';
import { requireClientIfAllLost, withClusterBackup, type FetchedBackup } from '../backups/fetch-cluster.js';
import type { CliIo } from '../shared/cli-io.js';
import { connectionOf, createCommandClient, defineCommand, isAddressGiven, UsageError } from '../shared/command.js';
import { requireArgument } from '../shared/require-argument.js';
import {
  chooseForFirstServer,
  chooseForJoiningMachine,
  resolveSshHost,
  joiningRoleOf,
  type AddressChoice,
  type Server,
} from './addresses.js';
import {
  connectTo,
  findNodeVersion,
  listOtherVersions,
  readRegion,
  sharesCa,
  warnOfMissingSandbox,
} from './cluster.js';
import { growRegion } from './grow-region.js';
import { activationStep, installationSteps, resticStep, runSteppe, traefikHost } from './install.js';
import { removeLostMachines } from './lost-cluster.js';
import { afterFirstBoot, readFacts, systemPath } from './machine-facts.js';
import { recordMachine, rememberDestination } from './machine-records.js';
import { changeMachines, planOf, SSH_FLAGS, type Machine, type Plan, type Step } from './machines.js';
import { findObstacles } from './obstacles.js';
import {
  chooseNode,
  fetchParts,
  packSteppe,
  releaseOf,
  steppeVersionOf,
  type Part,
  type Release,
} from './own-release.js';
import { provideTraefik } from './provide-traefik.js';
import { findDiskProblems, missingPackages, platformOf } from './requirements.js';
import {
  chooseRoles,
  networkFlagsOf,
  refuseFlags,
  ROLE_FLAGS,
  setupArguments,
  type RoleFlags,
  type Roles,
} from './roles.js';
import { createProbe } from './connectivity-probe.js';
import { planTunnel } from './tunnel.js';

const FLAGS = {
  ...ROLE_FLAGS,
  ...SSH_FLAGS,
  restore: INIT_FLAGS.restore,
  repository: INIT_FLAGS.repository,
  'passphrase-file': INIT_FLAGS['passphrase-file'],
  replace: INIT_FLAGS.replace,
  'all-lost': INIT_FLAGS['all-lost'],
  'node-version': {
    kind: 'string',
    usage: 'version of Node.js, such as 24; default that of the nodes, or the newest with long-term support',
  },
} as const satisfies FlagTable;

type Flags = FlagValues<typeof FLAGS>;

type Restoring = FetchedBackup & { readonly replaces: boolean; readonly isAllLost: boolean };

interface Addition {
  /** If the machine is a clone of another one, its facts omit the agents that it has inherited. */
  readonly machine: Machine;
  readonly roles: Roles;
  readonly flags: RoleFlags;
  readonly via?: Endpoint | undefined;
  readonly client: ApiClient;
  /** Whether `client` reaches the cluster only through an SSH tunnel over the machine. */
  readonly isTunneled: boolean;
  readonly restoring: Restoring | undefined;
  readonly io: CliIo;
}

/** A client on a server's machine listens this far above the server's HTTP port, as with `init -client`. */
const CLIENT_PORT_OFFSET = 10;
const MAX_SKEW_MS = 30_000;

export const machineAdd = defineCommand({
  flags: FLAGS,
  takes: '<user@host>',
  help: 'Installs Steppe and Node.js on a machine over SSH, and starts its agent under systemd. Without a saved connection, the machine becomes the first server of a new cluster, and the connection is saved. Otherwise it joins that cluster as a client, or with -server as a server. With -restore, it becomes the first server of the restored cluster, and with -all-lost also gets its volumes and its ingress. It first checks the machine, and tries the connections that it needs. Can be repeated.',
  hasOwnAdvice: true,
  run: async ({ flags, args, io }) => {
    const destination = requireArgument(args, '<user@host>');
    const [invalid] = invalidSettings(settingsOf(flags, { name: 'any', address: '127.0.0.1' }));
    if (invalid !== undefined) throw new UsageError(`${invalid.cause} ${invalid.remedy}`);
    if (flags.restore === undefined) {
      refuseFlags(flags, ['repository', 'passphrase-file', 'replace', 'all-lost'], 'a restore, so it needs -restore');
      const isJoining = flags['new-cluster'] !== true && isConnected(io);
      if (flags.server === true && flags.single !== true && isJoining) await growRegion(flags, io);
      return addMachine(destination, flags, io);
    }
    requireClientIfAllLost(flags);
    // The backup is read here, so that the machine needs neither restic nor the credentials of the repository.
    return withClusterBackup(flags.restore, { flags, io }, (fetched) => {
      const firstServerFlags = { single: fetched.backup.keys.SingleServer, ...flags, 'new-cluster': true };
      return addMachine(destination, firstServerFlags, io, {
        ...fetched,
        replaces: flags.replace === true,
        isAllLost: flags['all-lost'] === true,
      });
    });
  },
});

async function addMachine(destination: string, flags: Flags, io: CliIo, restoring?: Restoring): Promise<number> {
  const tunnel = flags['new-cluster'] === true ? undefined : await planTunnel(io);
  const options = [...(flags['ssh-option'] ?? []), ...(tunnel === undefined ? [] : [tunnel.option])];
  return changeMachines([destination], { flags: { ...flags, 'ssh-option': options }, io }, async ([machine]) =>
    planAddition(await afterFirstBoot(machine, io), flags, { io, toCluster: tunnel?.io ?? io, restoring }),
  );
}

const isConnected = (io: CliIo): boolean =>
  isAddressGiven({ flags: {}, io }) || savedConnection(io.environment) !== undefined;

const hasAgents = ({ facts }: Machine): boolean => (facts.server ?? facts.client) !== undefined;

async function planAddition(
  found: Machine,
  flags: Flags,
  { io, toCluster, restoring }: Pick<Addition, 'io' | 'restoring'> & { readonly toCluster: CliIo },
): Promise<Plan> {
  const isCopy = flags['new-machine'] === true && hasAgents(found);
  // On a clone, the inherited agents hold the ports. `join` stops those agents, so the ports count as free.
  const machine = isCopy
    ? { ...found, facts: { ...found.facts, server: undefined, client: undefined, usedPorts: [] } }
    : found;
  const { destination, facts } = machine;
  const source = { flags: {}, io };
  const relation = sharesCa(facts, connectionOf(source).caCert) ? 'same' : 'other';
  const roles = chooseRoles(flags, facts, isConnected(io) ? relation : 'none');
  const client = createCommandClient({ flags: {}, io: toCluster });
  const requested = { machine, roles, flags, client, isTunneled: toCluster !== io, restoring, io };
  const etcd = roles.isServer && facts.server === undefined && flags.single !== true;
  const packages = missingPackages(destination, facts, {
    etcd,
    tasks: roles.isClient,
    firewall: flags['close-ports'] === true,
  });
  if (!roles.isFirst) await checkCluster(requested);
  const region = roles.isFirst ? undefined : await readRegion(client);
  refuseIfAny([
    ...(hasAgents(found) ? [] : findDiskProblems(destination, facts)),
    // A clone has the name of its original, so `join` decides whether that name is really taken.
    ...findObstacles(facts, roles, flags, isCopy ? undefined : region),
  ]);
  if (roles.isFirst && Math.abs(facts.aheadMs) > MAX_SKEW_MS)
    warnTo(io)(
      `The clocks of ${destination} and of this workstation differ by ${Math.round(Math.abs(facts.aheadMs) / 1_000)} seconds. Certificates need the right time: \`timedatectl set-ntp true\` synchronizes it.`,
    );
  const { warning, ...choice } = await chooseAddresses(requested, region?.servers ?? []);
  const addition = { ...requested, ...choice };
  const release = await chooseRelease({ ...requested, machine: found }, flags['node-version']);
  if (warning !== undefined) warnTo(io)(warning);
  const name = release?.name ?? facts.current;
  const parts: Part[] = [];
  const plan = planOf(`On ${destination} (${facts.system}), this will:`, [
    ...installationSteps(machine, { packages, release, parts }, io),
    resticStep(machine, io),
    activationStep(machine, name, io),
    ...(roles.isFirst ? firstServerSteps : joiningSteps)(addition, name),
  ]);
  // These steps follow the record of the machine, and use the connection that the others have saved.
  const traefik = roles.isFirst ? undefined : await findTraefikPath(client).catch(() => undefined);
  const recovery = planOf('', [
    roles.isClient &&
      (traefik !== undefined || restoring !== undefined) && {
        text: 'copy the Traefik of the ingress there, if that is a program which the machine lacks',
        run: () => provideTraefik(createCommandClient({ flags: {}, io: toCluster }), traefikHost(machine, io), io),
      },
    restoring?.isAllLost === true && {
      text: 'remove all other machines, restore their volumes from the backups, and move the ingress there',
      run: () => removeLostMachines(io, restoring.untilMs),
    },
  ]);
  return {
    text: plan.text + recovery.text,
    apply: async () => {
      if (release !== undefined) parts.push(...(await fetchParts(release, facts.versions, io)));
      await plan.apply();
      const after = await readFacts(machine.shell);
      if (requested.isTunneled) rememberDestination({ ...machine, facts: after }, io);
      await recordMachine({ ...machine, facts: after }, { flags, io: toCluster });
      // A new client is created, because the connection to a new cluster has only just been saved.
      if (after.client !== undefined)
        await warnOfMissingSandbox(createCommandClient({ flags: {}, io: toCluster }), after.client.name, io);
      await recovery.apply();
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

/** Chooses the address flags. An existing agent keeps its addresses, unless the user passes others. */
async function chooseAddresses(
  { machine, roles, flags, client }: Addition,
  servers: readonly Server[],
): Promise<AddressChoice> {
  const { shell, facts, address: sshAddress } = machine;
  if (roles.isFirst && hasAgents(machine)) return { flags };
  const resolvedAddresses = await resolveSshHost(machine);
  const context = {
    flags,
    sshAddress,
    resolvedAddresses,
    addresses: facts.addresses,
    probe: createProbe(shell, client),
  };
  if (roles.isFirst) return chooseForFirstServer(context);
  return chooseForJoiningMachine(context, servers, joiningRoleOf(roles.isServer, facts));
}

/** Chooses the release to install. A machine with agents gets none, because only an upgrade may change its version. */
async function chooseRelease({ machine, roles, client, io }: Addition, wanted?: string): Promise<Release | undefined> {
  const { facts, destination } = machine;
  if (!hasAgents(machine)) {
    // Native modules fit only one version of Node.js, so all nodes should have the same one.
    const regionVersion = roles.isFirst ? undefined : await findNodeVersion(client);
    const platform = platformOf(facts);
    return releaseOf(await packSteppe(), await chooseNode(wanted ?? regionVersion, [platform], io), platform);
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

/** Describes what `init` or `join` will do with these flags. */
function describeSetup(action: string, roles: Roles, { machine: { facts }, flags, restoring }: Addition): string {
  const units = [
    roles.isServer && !facts.server && 'steppe',
    roles.isClient && !facts.client && 'steppe-worker',
  ].filter(Boolean);
  const address = flags.address === undefined ? '' : `, with the address ${flags.address}`;
  return [
    `${units.length > 0 || restoring ? action : 'finish what is missing of its setup'}, as ${describeRoles(roles)}${address}`,
    flags['new-machine'] === true && 'stop the agents that it has from another machine, and move their files aside',
    restoring?.replaces && facts.server && "move its server's files aside, unless that has a leader",
    flags.bind !== undefined && `listen on ${flags.bind}`,
    flags['outer-address'] && `record its outer address ${flags['outer-address']}`,
    flags['close-ports'] === true &&
      `admit only the region's machines to the agent's ports${roles.isServer ? ", except for the server's API" : ''}`,
    units.includes('steppe') && 'create the user steppe',
    units.length > 0 &&
      `write to ${systemPath('server', 'configDir')} and /var/lib, and start ${units.join(' and ')} under systemd`,
  ]
    .filter(Boolean)
    .join('\n    - ');
}

function firstServerSteps(addition: Addition, name: string): readonly (Step | false)[] {
  const { machine, roles, flags, isTunneled, restoring, io } = addition;
  const restoreFlags = [...(restoring?.replaces ? ['-replace'] : []), ...(restoring?.isAllLost ? ['-all-lost'] : [])];
  const args = ['init', ...setupArguments(flags, 'server'), `-client=${roles.isClient}`, ...restoreFlags];
  const action =
    restoring === undefined
      ? 'found a new cluster'
      : `restore the cluster as it was at ${new Date(restoring.backup.createdMs).toISOString()}`;
  const saved = savedConnection(io.environment);
  // After a restore, the saved connection has the right CA but points to the lost cluster, so it must be replaced.
  const isSaved = restoring === undefined && sharesCa(machine.facts, saved?.caCert) && saved?.token !== '';
  const mayBecomeReachable = isTunneled && (flags['outer-address'] ?? flags.bind) !== undefined;
  return [
    { text: describeSetup(action, roles, addition), run: () => runSteppe(machine, { name, args, restoring }, io) },
    (!isSaved || mayBecomeReachable) && {
      text: 'save the connection on this workstation, with the management token',
      run: () => connectTo(machine, io),
    },
  ];
}

function joiningSteps(addition: Addition, name: string): readonly Step[] {
  const { roles, via, io } = addition;
  const at = via === undefined ? connectionOf({ flags: {}, io }).address : `https://${formatEndpoint(via)}`;
  return [{ text: describeSetup(`join the cluster at ${at}`, roles, addition), run: () => join(addition, name) }];
}

async function join(addition: Addition, name: string): Promise<void> {
  const { roles, flags, machine } = addition;
  if (roles.isServer) await joinAs('server', name, addition);
  if (!roles.isClient) return;
  const { server, client } =
    flags['new-machine'] === true && !roles.isServer ? machine.facts : await readFacts(machine.shell);
  const colocatedFlags = server && {
    name: client?.name ?? server.name,
    'http-port': client?.httpPort ?? server.httpPort + CLIENT_PORT_OFFSET,
    'new-machine': false,
  };
  // A client that is added to a server's machine gets that server's addresses and its -close-ports setting.
  const inherited = client === undefined && server !== undefined ? networkFlagsOf(server) : {};
  const pool = client && { 'node-pool': client.nodePool };
  await joinAs('client', name, { ...addition, flags: { ...inherited, ...pool, ...flags, ...colocatedFlags } });
}

async function joinAs(
  role: 'server' | 'client',
  name: string,
  { machine, flags, via, client, io }: Addition,
): Promise<void> {
  const pool = role === 'client' ? (flags['node-pool'] ?? '') : '';
  const body = { Role: role, NodePool: pool, TTL: '15m', Description: `steppe machine add ${machine.destination}` };
  const token = await withErrorPrefix('Error creating join token: ', () => client.post('/v1/join-tokens', {}, body));
  try {
    const copy = flags['new-machine'] === true ? ['-new-machine'] : [];
    const args = [
      'join',
      ...setupArguments(flags, role),
      ...copy,
      via === undefined ? token.Address : formatEndpoint(via),
      '-',
    ];
    await runSteppe(machine, { name, args, input: token.Token }, io);
  } finally {
    // A failure is ignored, because the token expires soon anyway.
    await client.delete('/v1/join-token/{id}', { id: token.ID }).catch(() => undefined);
  }
}
