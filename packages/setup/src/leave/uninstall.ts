import type { AgentConfig } from '@steppe/config';
import { LEAVE_FILES } from '@steppe/domain/schema/internal';
import type { Clock } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { existsSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { printable } from '../cluster/agent-api.js';
import { forgetConnection } from '../connection/save-connection.js';
import { failure } from '../errors.js';
import { openPorts } from '../machine/closed-ports.js';
import { isPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { removeUnits } from '../machine/systemd.js';
import { formatEndpoint } from '../plan/endpoint.js';
import { readAgentData } from '../steps/agent-data.js';
import { configOf, ownApi, type Installation } from '../steps/installation.js';
import { deleteTree } from './delete-tree.js';

/** The app provides these functions from the client's code, which knows what a node creates. */
export interface NodeCleanup {
  readonly readMountpoints: () => Promise<readonly string[]>;
  readonly removePath: (path: string) => Promise<void>;
  readonly uninstallNode: (
    node: {
      readonly id: string;
      readonly allocDirs: readonly string[];
      readonly stateDir?: string;
      readonly cgroupParent: string;
      readonly bridge: { readonly name: string; readonly subnet: string };
    },
    clock: Clock,
  ) => Promise<readonly string[]>;
}

const readConfig = ({ layout }: Installation, host: SetupHost): AgentConfig | undefined =>
  isPresent(layout.config) ? configOf(layout, host) : undefined;

const realPaths = (paths: readonly string[]): readonly string[] =>
  paths.filter((path) => existsSync(path)).map((path) => realpathSync(path));

/** The volumes that CSI plugins have left mounted. Only a plugin knows what else unmounting one involves. */
export async function findCsiMounts(
  { layout }: Installation,
  host: SetupHost & NodeCleanup,
): Promise<readonly string[]> {
  const [root] = realPaths([join(readAgentData(layout, host).directory, 'csi')]);
  if (root === undefined) return [];
  return [...new Set(await host.readMountpoints())].filter((path) => path.startsWith(`${root}/`));
}

/** Removes what a stopped agent has added to the system, except its files. @returns what was kept */
export async function uninstall(agent: Installation, host: SetupHost & NodeCleanup): Promise<readonly string[]> {
  const { layout } = agent;
  const units = [...(await removeUnits(layout, host)), ...(await openPorts(agent, host))];
  const config = readConfig(agent, host);
  if (layout.role === 'server' || config === undefined) return units;
  const { client, dataDir } = config;
  const { id = '', directory } = readAgentData(layout, host);
  const kept = await host.uninstallNode(
    {
      id,
      allocDirs: [client.allocDir, join(dataDir, 'alloc'), join(directory, 'alloc')],
      stateDir: directory,
      cgroupParent: client.cgroupParent,
      bridge: { name: client.bridgeNetworkName, subnet: client.bridgeNetworkSubnet },
    },
    host.clock,
  );
  const isComplete = kept.length === 0 && (await findCsiMounts(agent, host)).length === 0;
  host.print(
    `Removed the mounts, networks, firewall rules and cgroups of its tasks${isComplete ? '' : ', except those listed below'}.`,
  );
  return [...units, ...kept];
}

/** Describes the files of an agent. */
export async function listData(agent: Installation, host: SetupHost & NodeCleanup): Promise<readonly string[]> {
  const { layout } = agent;
  const config = readConfig(agent, host);
  const volumes = join(layout.dataDir, 'host_volumes');
  // Hidden directories hold the node's temporary copies.
  const names = existsSync(volumes) ? readdirSync(volumes).filter((name) => !name.startsWith('.')) : [];
  return [
    `${layout.config}, ${layout.keysDir}: the configuration and the keys`,
    `${layout.dataDir}: the state of the ${layout.role}`,
    ...names.map((name) => `${join(volumes, name)}: a volume`),
    ...(await findCsiMounts(agent, host)).map(describeMount),
    ...describeConfigured(agent, config),
  ];
}

/**
 * Deletes the files that `init` or `join` has laid out. Configured volumes stay, and so do other configured
 * directories, which may be shared.
 *
 * @returns what was kept
 */
export async function deleteData(agent: Installation, host: SetupHost & NodeCleanup): Promise<readonly string[]> {
  const { layout } = agent;
  const config = readConfig(agent, host);
  const mounts = await host.readMountpoints();
  const csiMounts = await findCsiMounts(agent, host);
  const connections = forgetConnection(`https://${formatEndpoint(ownApi(agent))}`, host);
  const remove = async (directory: string, ...except: readonly string[]): Promise<readonly string[]> => {
    const [root] = realPaths([directory]);
    if (root === undefined) return [];
    return deleteTree(root, [...mounts, ...realPaths(except)], host.removePath).catch((error: unknown) => {
      throw failure(
        `Cannot delete all of ${directory}: ${printable(errorMessage(error))}\nRemove the cause, and repeat this command.`,
      );
    });
  };
  const { id, directory } = readAgentData(layout, host);
  // An interrupted run has deleted the configuration after the data, so what is left are the volumes that it named.
  const isEmptied = config === undefined && id === undefined;
  const volumes = isEmptied
    ? listOthers(layout.dataDir, directory)
    : (config?.client.hostVolume ?? []).map(({ path }) => path);
  // Without its ID, a repeated command does not run the agent, whose other files may be gone.
  if (directory.startsWith(`${layout.dataDir}/`)) rmSync(join(directory, `${layout.role}-id`), { force: true });
  // The files that an interrupted run needs in order to resume are deleted last.
  await remove(layout.dataDir, join(directory, LEAVE_FILES.reply), ...volumes);
  await remove(layout.keysDir, layout.record, layout.ca, layout.key, ...volumes);
  for (const file of [layout.config, layout.record]) rmSync(file, { force: true });
  const kept = [...(await remove(layout.keysDir, ...volumes)), ...(await remove(layout.dataDir, ...volumes))];
  const mounted = kept.filter((path) => mounts.includes(path));
  const except = kept.length === 0 ? '' : ', except what is listed below';
  host.print(`Deleted ${layout.config}, the keys in ${layout.keysDir} and the data in ${layout.dataDir}${except}.`);
  return [
    ...[...new Set([...mounted, ...csiMounts])].map(describeMount),
    ...(isEmptied ? volumes.map((path) => `${path}: an earlier run has kept it`) : []),
    ...describeConfigured(agent, config),
    ...connections.map((file) => `${file}: the saved connection, with its token`),
  ];
}

const listOthers = (parent: string, own: string): readonly string[] =>
  realPaths([parent]).length === 0
    ? []
    : readdirSync(parent)
        .map((name) => join(parent, name))
        .filter((path) => path !== own);

const describeMount = (path: string): string => `${path}: a mount, with all its files`;

function describeConfigured({ layout }: Installation, config: AgentConfig | undefined): readonly string[] {
  if (config === undefined) return [];
  const { dataDir, server, client } = config;
  const volumes = client.hostVolume.map(({ path }) => path);
  return [dataDir, server.dataDir, client.stateDir, client.allocDir, client.hostVolumesDir, ...volumes]
    .filter((path) => path !== layout.dataDir && existsSync(path))
    .map((path) => `${path}: a directory or volume that you have configured`);
}
