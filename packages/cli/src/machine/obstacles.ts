import { OLDEST_ETCD } from '@steppe/etcd-members/internal';
import { invalidSettings, newerEtcdRemedy, settingsOf, skewedClock, type Problem } from '@steppe/setup/internal';
import { compareVersionTexts } from '@steppe/values/internal';
import type { MachineFacts } from './machine-facts.js';
import { isOlderGlibc } from './requirements.js';
import type { RoleFlags, Roles } from './roles.js';

const GLIBC_OF_LMDB = '2.34';
/** Both clocks are read in whole seconds, so their difference can be wrong by this much. */
const SKEW_ERROR_MS = 2_000;
/**
 * The versions of etcd in old releases of Debian and Ubuntu. On a new machine, apt has no package lists to tell them.
 */
const ETCD_OF_RELEASE = new Map([
  ['buster', '3.2.26'],
  ['bullseye', '3.3.25'],
  ['focal', '3.2.26'],
  ['jammy', '3.3.25'],
]);

const REMOVED: Problem = {
  cause: 'The machine still has the data of a server that was removed from the region.',
  remedy: 'Run `steppe leave -force -delete-data` there, and repeat this command.',
};

export interface Region {
  /** The names of the live servers, without the region's suffix, and of the ready nodes. */
  readonly serverNames: readonly string[];
  readonly nodeNames: readonly string[];
  /** The IDs of the removed servers, which may not join again. */
  readonly removedServers: readonly string[];
  /** How far a server's clock is ahead of this workstation's; `NaN` if unknown. */
  readonly aheadMs: number;
}

/**
 * Finds the problems for which `init` or `join` would refuse a machine, before anything is installed on it.
 * @param region - the region that the machine joins
 */
export function findObstacles(
  facts: MachineFacts,
  roles: Roles,
  flags: RoleFlags,
  region?: Region,
): readonly Problem[] {
  if (facts.server !== undefined && region?.removedServers.includes(facts.serverId) === true) return [REMOVED];
  const isNewServer = roles.isServer && facts.server === undefined;
  const storage = isNewServer ? findStorageObstacles(facts, roles, flags) : [];
  if ((facts.server ?? facts.client) !== undefined) return storage;
  const settings = settingsOf(flags, { name: facts.hostName, address: '127.0.0.1' });
  const { name, httpPort, rpcPort, serfPort, etcdPort, isSingle } = settings;
  const serverPorts = { rpc: rpcPort, serf: serfPort, ...(!isSingle && { etcd: etcdPort }) };
  const used = Object.entries({ http: httpPort, ...(roles.isServer && serverPorts) })
    .filter(([, port]) => facts.usedPorts.includes(port))
    .map(([kind, port]) => ({
      cause: `Port ${port} is in use.`,
      remedy: `Choose another with -${kind}-port, or stop the program that \`ss -tlpn\` shows for it.`,
    }));
  const taken = [
    ...(roles.isServer ? (region?.serverNames ?? []) : []),
    ...(roles.isClient ? (region?.nodeNames ?? []) : []),
  ];
  const duplicate = {
    cause: `The region already has a live machine with the name ${name}.`,
    remedy: `Pass another as -name. If that machine is gone, run \`steppe machine remove ${name}\` first.`,
  };
  const skewMs = facts.aheadMs - (region?.aheadMs ?? Number.NaN);
  const clock = Number.isNaN(skewMs)
    ? []
    : skewedClock({ sentMs: skewMs - SKEW_ERROR_MS, serverMs: 0, receivedMs: skewMs + SKEW_ERROR_MS });
  return [...storage, ...invalidSettings(settings), ...used, ...(taken.includes(name) ? [duplicate] : []), ...clock];
}

function findStorageObstacles(facts: MachineFacts, { isFirst }: Roles, { single }: RoleFlags): readonly Problem[] {
  const { etcd, offeredEtcd, codename, glibc, kernel, lacks } = facts;
  if (single === true) {
    const cause = `With -single, a server stores its state in LMDB, which needs glibc ${GLIBC_OF_LMDB}, and the machine has ${glibc}.`;
    const remedy = 'Leave out -single, so that it uses etcd, or choose a newer distribution, such as Debian 12.';
    return isOlderGlibc(facts, GLIBC_OF_LMDB) ? [{ cause, remedy }] : [];
  }
  const version = lacks.has('etcd') ? offeredEtcd || ETCD_OF_RELEASE.get(codename) : etcd;
  if (!version || compareVersionTexts(version, OLDEST_ETCD) >= 0) return [];
  const cause = `${lacks.has('etcd') ? 'Its apt offers' : 'The machine has'} etcd ${version}, and a server needs ${OLDEST_ETCD} or newer.`;
  const architecture = kernel.split(' ')[1] ?? '';
  return [
    { cause, remedy: newerEtcdRemedy({ architecture, isFirst: isFirst && !isOlderGlibc(facts, GLIBC_OF_LMDB) }) },
  ];
}
