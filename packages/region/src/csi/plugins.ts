import type { Job, JobKey, Node, TaskGroup } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain/internal';
import type { CsiControllerPlugin } from '@steppe/domain/csi/internal';
import { JOB_VERSIONS, type RowIndexes, type StateReader } from '@steppe/state';
import { CSI_ATTACHERS, CSI_VOLUMES, csiPluginIdsOf, jobKey, NODES } from '@steppe/state/internal';
import { allocationsOfJob, readJob } from '../scheduling/job-rows.js';
import { isNodeLost } from './claims.js';

interface Instance {
  readonly node: Node;
  readonly plugin: CsiControllerPlugin;
}

/** The controller service or the node service of a plugin, in the whole region. */
export interface CsiService {
  /** Without those of nodes that are down. */
  readonly instances: readonly Instance[];
  readonly jobs: readonly { readonly job: Job; readonly expected: number }[];
  readonly healthy: number;
  readonly expected: number;
}

/** Computed from nodes and jobs, so that its counts cannot drift. */
export interface CsiPluginStatus extends RowIndexes {
  readonly id: string;
  /** Whether a node, a job or a volume names the plugin. */
  readonly exists: boolean;
  readonly provider: string;
  readonly version: string;
  readonly requiresController: boolean;
  readonly controllers: CsiService;
  readonly nodes: CsiService;
  readonly createTimeMs: number;
  readonly modifyTimeMs: number;
}

const SERVICES = {
  controller: { index: 'csiController', field: 'csiControllerPlugins' },
  node: { index: 'csiNode', field: 'csiNodePlugins' },
} as const;

export function csiPluginStatus(reader: StateReader, id: string): CsiPluginStatus {
  const jobs = csiPluginJobKeys(reader, id)
    .flatMap((key) => readJob(reader, key) ?? [])
    .filter((job) => !job.stop && csiPluginIdsOf(job).includes(id));
  const [controllers, nodes] = [serviceOf(reader, id, 'controller', jobs), serviceOf(reader, id, 'node', jobs)];
  const instances = [...controllers.instances, ...nodes.instances];
  const plugins = instances.map(({ plugin }) => plugin);
  const described = plugins.find(({ healthy }) => healthy) ?? plugins.find(({ provider }) => provider !== '');
  const [volume] = reader.find(CSI_VOLUMES, 'plugin', id);
  const rows = [...jobs, ...instances.map(({ node }) => node)];
  const times = [...jobs.map((job) => job.submitTimeMs), ...plugins.map((plugin) => plugin.updateTimeMs)];
  return {
    id,
    exists: rows.length > 0 || volume !== undefined,
    provider: described?.provider ?? '',
    version: described?.providerVersion ?? '',
    requiresController:
      described === undefined
        ? controllers.jobs.length > 0 || isAttacher(reader, id)
        : plugins.some((plugin) => plugin.requiresController) && hasController(reader, id),
    controllers,
    nodes,
    createIndex: (rows[0] ?? volume)?.createIndex ?? 0,
    modifyIndex: rows.reduce((newest, row) => Math.max(newest, row.modifyIndex), volume?.createIndex ?? 0),
    createTimeMs: times.reduce((a, b) => Math.min(a, b), times[0] ?? 0),
    modifyTimeMs: times.reduce((a, b) => Math.max(a, b), 0),
  };
}

/**
 * Whether a node or a job has a controller of the plugin, even one that is down or stopped, or one has attached its
 * volumes. Many plugins announce a controller service in every mode, and are still run without it.
 */
export function hasController(reader: StateReader, id: string): boolean {
  const [node] = reader.find(NODES, SERVICES.controller.index, id);
  const hasOne = (key: JobKey): boolean =>
    readJob(reader, key)?.taskGroups.some((group) => runsService(group, id, 'controller')) === true;
  return node !== undefined || isAttacher(reader, id) || csiPluginJobKeys(reader, id).some(hasOne);
}

const isAttacher = (reader: StateReader, id: string): boolean => reader.get(CSI_ATTACHERS, id) !== undefined;

const runsService = ({ tasks }: TaskGroup, id: string, type: keyof typeof SERVICES): boolean =>
  tasks.some(({ csiPlugin }) => csiPlugin?.id === id && [type, 'monolith'].includes(csiPlugin.type));

/** The jobs that run a plugin in any stored version. */
export const csiPluginJobKeys = (reader: StateReader, id: string): readonly JobKey[] => [
  ...new Map(Array.from(reader.find(JOB_VERSIONS, 'csiPlugin', id), (job) => [jobKey(job), job])).values(),
];

/** Sorted. Includes plugins that no longer exist, while an old job version or a down node names them. */
export function csiPluginIds(reader: StateReader, prefix: string): readonly string[] {
  const ids = new Set<string>();
  for (const { index, field } of Object.values(SERVICES)) {
    // The index has a node once for each of its plugins.
    for (const node of new Set(reader.ordered(NODES, index, { prefix }))) {
      for (const id of Object.keys(node[field] ?? {})) ids.add(id);
    }
  }
  for (const job of new Set(reader.ordered(JOB_VERSIONS, 'csiPlugin', { prefix }))) {
    for (const id of csiPluginIdsOf(job)) ids.add(id);
  }
  for (const { pluginId } of reader.ordered(CSI_VOLUMES, 'plugin', { prefix })) ids.add(pluginId);
  return [...ids].filter((id) => id.startsWith(prefix)).toSorted();
}

export const csiPlugins = (reader: StateReader, prefix: string): readonly CsiPluginStatus[] =>
  csiPluginIds(reader, prefix)
    .map((id) => csiPluginStatus(reader, id))
    .filter(({ exists }) => exists);

function serviceOf(reader: StateReader, id: string, type: keyof typeof SERVICES, all: readonly Job[]): CsiService {
  const { index, field } = SERVICES[type];
  const instances = [...reader.find(NODES, index, id)].flatMap((node): readonly Instance[] => {
    const plugin = node[field]?.[id];
    if (plugin === undefined || node.status === 'down') return [];
    if (node.status === 'ready') return [{ node, plugin }];
    return [{ node, plugin: { ...plugin, healthy: false, healthDescription: `the node is ${node.status}` } }];
  });
  const jobs = all.flatMap((job) => {
    const groups = job.taskGroups.filter((group) => runsService(group, id, type));
    return groups.length === 0 ? [] : [{ job, expected: expectedOf(reader, job, groups) }];
  });
  const wanted = jobs.reduce((sum, { expected }) => sum + expected, 0);
  const healthy = instances.filter(({ plugin }) => plugin.healthy).length;
  return { instances, jobs, healthy, expected: Math.max(wanted, instances.length) };
}

function expectedOf(reader: StateReader, job: Job, groups: Job['taskGroups']): number {
  if (job.type === 'service') return groups.reduce((sum, { count }) => sum + (count ?? 1), 0);
  const names = new Set(groups.map(({ name }) => name));
  const nodeIds = new Set<string>();
  for (const allocation of allocationsOfJob(reader, job)) {
    const { taskGroup, nodeId, clientStatus, desiredStatus } = allocation;
    // A plugin that has failed is still expected on its node.
    const isWanted = !isTerminalAllocation(allocation) || (clientStatus === 'failed' && desiredStatus === 'run');
    if (isWanted && names.has(taskGroup) && !isNodeLost(reader, nodeId)) nodeIds.add(nodeId);
  }
  return nodeIds.size;
}
