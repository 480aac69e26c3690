import { findSecretsOnDisk, listAllocRoots, type IsolationGap } from '@steppe/agent-core/internal';
import { diskFiles, type AgentConfig } from '@steppe/config';
import { readDataDiskSpace, readSources, type DiskSpace } from '@steppe/config/internal';
import { requireMounts, type Environment } from '@steppe/runtime/internal';
import { findAddressProblem, findUnfinishedCommand, readDeparture } from '@steppe/setup/internal';
import { errorMessage } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import { accessSync, constants, existsSync, readFileSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import type { Deadline } from './deadline.js';
import { valueOf, type Fact } from './fact.js';
import { isForbidden, isFromSetup, roleOf, type Installation } from './installations.js';
import { askLocalAgent, askLocalVersion, localConnection, type LocalAgent } from './local-agent.js';
import { readTlsFiles, type TlsFiles } from './tls-files.js';

/** The program that runs the command. */
export interface DoctorProgram {
  readonly name: 'steppe' | 'steppe-worker';
  /** Rejects if etcd cannot be run. The worker has no code of the server role. */
  readonly findEtcd?: (program: string, path: string) => Promise<unknown>;
}

interface Caller {
  readonly program: DoctorProgram;
  readonly environment: Environment;
}

export interface MachineFacts {
  readonly program: DoctorProgram['name'];
  /** The version of Node.js, such as `22.1.0`. */
  readonly nodeVersion: string;
  readonly installations: readonly Installation[];
  /** One for each installation whose configuration was loaded. */
  readonly agents: readonly InstalledAgent[];
}

export interface InstalledAgent {
  readonly paths: readonly string[];
  readonly role: 'server' | 'client';
  readonly dataDir: string;
  /** The URL of its API. */
  readonly address: string | undefined;
  /** This is `undefined` for an agent that was configured by hand. */
  readonly setup: SetupFacts | undefined;
  /** Its `bind_addr`, if this machine does not have that address. */
  readonly lostAddress: string | undefined;
  /** This is `undefined` for an agent without TLS. */
  readonly tls: Fact<TlsFiles> | undefined;
  readonly secretFiles: readonly SecretFile[];
  /** Why etcd cannot be run, or `null` if it can; `undefined` if the agent needs none. */
  readonly etcdProblem: Fact<string | null> | undefined;
  readonly disks: Fact<readonly DiskSpace[]>;
  /** This is `undefined` for an agent without the client role. */
  readonly cgroups: Cgroups | undefined;
  /** The gaps that the agent's directories reveal, as far as this user can read them. */
  readonly isolation?: readonly IsolationGap[] | undefined;
  readonly health: LocalAgent;
  /** The version that the agent runs, if it reports one. */
  readonly version?: string | undefined;
}

/** Facts about an agent that `init` or `join` has set up. */
interface SetupFacts {
  /** The `-dir` that `init` or `join` was given, if any. */
  readonly dir: string | undefined;
  readonly hasLostData: boolean;
  readonly unfinished?: ReturnType<typeof findUnfinishedCommand>;
  readonly departure: ReturnType<typeof readDeparture>;
}

interface SecretFile {
  readonly path: string;
  /** Permission bits; `null` if the file does not exist. */
  readonly mode: Fact<number | null>;
}

export type Cgroups = 'usable' | 'absent' | 'incomplete' | 'read-only' | 'not-root';

const CGROUP_ROOT = '/sys/fs/cgroup';
/** systemd's search path, which the agent may have instead of this shell's. */
const SERVICE_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin';
const SECRET_SETTINGS = ['server.encrypt', 'client.key', 'server.state.etcd.password', 'acl.replicationToken'];

export async function collectMachineFacts(
  installations: readonly Installation[],
  caller: Caller,
  deadline: Deadline,
): Promise<MachineFacts> {
  const inspect = async (paths: readonly string[], config: AgentConfig): Promise<InstalledAgent> => {
    const [etcdProblem, disks, health, version, isolation] = await Promise.all([
      needsEtcd(config) ? deadline.attempt(() => findEtcdProblem(config, caller)) : undefined,
      deadline.attempt(() => readDataDiskSpace(config)),
      askLocalAgent(config, deadline),
      deadline.attempt(({ signal }) => askLocalVersion(paths, config, signal)),
      deadline.attempt(() => inspectAllocations(config)),
    ]);
    return {
      paths,
      role: roleOf(config),
      dataDir: config.dataDir,
      address: localConnection(config).address,
      setup: inspectSetup(paths, config),
      lostAddress: await findLostAddress(config),
      tls: config.tls.http || config.tls.rpc ? readTlsFiles(config, Date.now()) : undefined,
      secretFiles: secretPaths(config).map((path) => ({ path, mode: readMode(path) })),
      etcdProblem,
      disks,
      cgroups: config.client.enabled ? inspectCgroups(config) : undefined,
      isolation: valueOf(isolation),
      health,
      version: valueOf(version),
    };
  };
  const agents = installations.flatMap(({ paths, loaded }) =>
    'value' in loaded ? inspect(paths, loaded.value.config) : [],
  );
  return {
    program: caller.program.name,
    nodeVersion: process.versions.node,
    installations,
    agents: await Promise.all(agents),
  };
}

async function inspectAllocations({ client, dataDir }: AgentConfig): Promise<readonly IsolationGap[]> {
  if (!client.enabled) return [];
  const parent = client.allocDir || join(dataDir, 'alloc');
  await requireMounts(parent);
  return findSecretsOnDisk(listAllocRoots(parent));
}

function inspectSetup([file = '']: readonly string[], config: AgentConfig): SetupFacts | undefined {
  if (!isFromSetup(file)) return undefined;
  const { dataDir, tls } = config;
  const dir = resolve(dirname(file));
  return {
    dir: dirname(dataDir) === dir ? dir : undefined,
    departure: findDeparture(config),
    unfinished: findUnfinishedCommand(file.replace(/\.hcl$/, '-keys')),
    // The certificate is there before the first start.
    hasLostData: [tls.certFile, join(dataDir, roleOf(config))].every((path) => valueOf(readMode(path)) === null),
  };
}

function findDeparture(config: AgentConfig): SetupFacts['departure'] {
  const { server, client, dataDir } = config;
  try {
    return readDeparture((server.enabled ? server.dataDir : client.stateDir) || join(dataDir, roleOf(config)));
  } catch {
    // This user may not be allowed to read the agent's state.
    return undefined;
  }
}

async function findLostAddress({ bindAddr }: AgentConfig): Promise<string | undefined> {
  return isIP(bindAddr) !== 0 && (await findAddressProblem(bindAddr)) !== undefined ? bindAddr : undefined;
}

const needsEtcd = ({ server: { enabled, bootstrapExpect, state } }: AgentConfig): boolean =>
  enabled && (state.engine === 'etcd' ? state.etcd.addresses.length === 0 : state.engine === '' && bootstrapExpect > 1);

async function findEtcdProblem(
  { server }: AgentConfig,
  { program, environment: { PATH } }: Caller,
): Promise<string | null> {
  if (program.findEtcd === undefined) throw new Error('only `steppe doctor` checks this');
  const path = PATH === undefined ? SERVICE_PATH : `${PATH}:${SERVICE_PATH}`;
  return program.findEtcd(server.state.etcd.program, path).then(() => null, errorMessage);
}

/** Lists the key files, and the configuration files that contain secrets. */
function secretPaths({ tls, server, files }: AgentConfig): readonly string[] {
  const withSecrets = readSources(files, diskFiles).sources.filter(({ layer }) =>
    SECRET_SETTINGS.some(
      (setting) =>
        setting.split('.').reduce<unknown>((value, key) => (isObject(value) ? value[key] : undefined), layer) !==
        undefined,
    ),
  );
  const keys = [tls.keyFile, tls.caKeyFile, server.state.secretFile, server.state.etcd.keyFile];
  return [...keys, ...withSecrets.map(({ file }) => file)].filter((path) => path !== '');
}

function readMode(path: string): Fact<number | null> {
  try {
    return { value: statSync(path).mode & 0o777 };
  } catch (error) {
    return isForbidden(error) ? { missing: 'permission denied: run this command as root' } : { value: null };
  }
}

/** The doctor must change nothing, so it checks permissions where the agent would try to create its cgroups. */
function inspectCgroups({ files }: AgentConfig): Cgroups {
  const unified = join(CGROUP_ROOT, 'cgroup.controllers');
  const isUnified = existsSync(unified);
  if (!isUnified && !existsSync(join(CGROUP_ROOT, 'cpu'))) return 'absent';
  const isComplete = isUnified
    ? ['cpu', 'memory'].every((name) => readFileSync(unified, 'utf8').split(/\s+/).includes(name))
    : ['freezer', 'memory'].every((name) => existsSync(join(CGROUP_ROOT, name)));
  if (!isComplete) return 'incomplete';
  try {
    accessSync(isUnified ? CGROUP_ROOT : join(CGROUP_ROOT, 'memory'), constants.W_OK);
    return 'usable';
  } catch (error) {
    if (!isForbidden(error)) return 'read-only';
    // An agent with this user's configuration runs as this user; any other may run as root.
    return files.some((file) => statSync(file).uid === process.getuid?.()) ? 'not-root' : 'usable';
  }
}
