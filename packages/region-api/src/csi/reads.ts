import type { Allocation, Job, Node } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain/internal';
import { apiError, json, type ApiRequest, type Reply } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import {
  allocationsOfJob,
  csiPluginIds,
  csiPluginJobKeys,
  csiPlugins,
  csiPluginStatus,
  csiVolumeTargets,
  csiVolumeUsage,
  csiVolumeViewer,
  type CsiPluginStatus,
  type StateReads,
} from '@steppe/region/internal';
import type { Steps } from '@steppe/runtime/internal';
import { JOB_VERSIONS, JOBS, type StateReader, type WatchTarget } from '@steppe/state';
import {
  ALLOCATIONS,
  CSI_ATTACHMENTS,
  CSI_VOLUMES,
  csiPluginIdsOf,
  csiVolumeKey,
  jobKey,
  listSteps,
  NODES,
  type CsiVolumeRow,
} from '@steppe/state/internal';
import { encodeAllocationStub } from '../allocations/allocation-shapes.js';
import { filterRows, listedFields } from '../shared/filter-rows.js';
import { jsonList } from '../shared/list-reply.js';
import { shownAs, type Page } from '../shared/listing.js';
import { READ_JOBS } from '../shared/permissions.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows, resolveVisibleNamespaces } from '../shared/scheduling-reads.js';
import { inNamespace, ofJob, onlyRows } from '../shared/watch-targets.js';
import { unimplementedError } from '../unimplemented/errors.js';
import { LIST_CSI_VOLUMES, READ_CSI_VOLUMES } from '../volumes/contract.js';
import { volumeError } from '../volumes/errors.js';
import { encodePlugin, encodePluginStub, encodeVolume, encodeVolumeStub } from './schemas.js';

const PLUGIN_NODES: WatchTarget<Node> = {
  table: NODES,
  matters: onlyRows((node) => (node.csiControllerPlugins ?? node.csiNodePlugins) !== undefined),
  mattersName: 'csi',
};
const PLUGIN_JOBS: WatchTarget<Job> = {
  table: JOB_VERSIONS,
  matters: onlyRows((job) => csiPluginIdsOf(job).length > 0),
  mattersName: 'csi',
};
const CLAIMANTS: WatchTarget<Allocation> = {
  table: ALLOCATIONS,
  matters: onlyRows(({ csiClaims }) => csiClaims !== undefined),
  mattersName: 'csi',
};

export async function listPlugins(reads: StateReads, request: ApiRequest): Promise<Reply> {
  const type = request.query.get('type');
  if (type === '') return json([]);
  if (type !== 'csi') throw apiError('OBJECT_TYPE_UNKNOWN');
  const { prefix } = request.common;
  const read = await readRows(reads, request, (snapshot) => [
    PLUGIN_NODES,
    PLUGIN_JOBS,
    { table: CSI_VOLUMES },
    ...csiPluginIds(snapshot, prefix).flatMap((id) => pluginTargets(snapshot, id)),
  ]);
  return jsonList(request, read, shownAs(pluginPage(csiPlugins(read.value, prefix), request), pluginStub));
}

export async function readPlugin(reads: StateReads, request: ApiRequest): Promise<Reply> {
  const id = request.path['id'] ?? '';
  const read = await readRows(reads, request, (snapshot) => [
    { table: CSI_VOLUMES, where: { index: 'plugin', value: id } },
    ...pluginTargets(snapshot, id),
  ]);
  const mayReadJobs = READ_JOBS.predicate(request, await request.permissions());
  const plugin = csiPluginStatus(read.value, id);
  if (!plugin.exists) throw unimplementedError('PLUGIN_UNKNOWN');
  const allocations = stubsOf(pluginAllocations(read.value, plugin).filter(({ namespace }) => mayReadJobs(namespace)));
  return json(encodePlugin({ plugin, allocations, mayReadJobs }), readHeaders(read));
}

export async function listVolumes(reads: StateReads, request: ApiRequest): Promise<Reply> {
  const { query, common } = request;
  const [namespace, nodeId, pluginId] = [namespaceOf(query), query.get('node_id'), query.get('plugin_id')];
  await LIST_CSI_VOLUMES.authorize(request, namespace);
  const prefix = namespace === '*' ? '' : csiVolumeKey(namespace, common.prefix);
  const read = await readRows(reads, request, (snapshot) => {
    const plugins = new Set(Array.from(snapshot.range(CSI_VOLUMES, { prefix }), (volume) => volume.pluginId));
    const usage = plugins.size === 0 ? [] : [{ table: CSI_ATTACHMENTS }, CLAIMANTS];
    return [
      ...[{ table: CSI_VOLUMES }, ...usage].map((target) => inNamespace(target, namespace)),
      ...[...plugins].flatMap((id) => pluginTargets(snapshot, id)),
    ];
  });
  const isVisible = await resolveVisibleNamespaces(request, LIST_CSI_VOLUMES);
  const mayRead = READ_CSI_VOLUMES.predicate(request, await request.permissions());
  const statusOf = csiVolumeViewer(read.value);
  const stub = (volume: CsiVolumeRow) => encodeVolumeStub(statusOf(volume));
  const page = listSteps(
    read.value,
    CSI_VOLUMES,
    { ...common, prefix },
    {
      where: (volume) =>
        isVisible(volume.namespace) &&
        volume.id.startsWith(common.prefix) &&
        (pluginId === '' || volume.pluginId === pluginId) &&
        (nodeId === '' || isOnNode(read.value, volume, nodeId)),
      view: (volume, fields) => {
        if (!mayRead(volume.namespace)) return listedFields(stub(volume), fields, 'csi-read-volume');
        // A search by name does not need the claims and the plugin of every volume.
        return [...fields].every((field) => field === 'ID' || field === 'Name')
          ? { ID: volume.id, Name: volume.name }
          : { ...encodeVolume(statusOf(volume)), ...stub(volume) };
      },
    },
  );
  return jsonList(request, read, shownAs(page, stub));
}

export async function readVolume(reads: StateReads, request: ApiRequest): Promise<Reply> {
  const [namespace, id] = [namespaceOf(request.query), request.path['id'] ?? ''];
  const key = csiVolumeKey(namespace, id);
  const read = await readRows(reads, request, (snapshot) => {
    const pluginId = snapshot.get(CSI_VOLUMES, key)?.pluginId;
    return [
      ...csiVolumeTargets({ namespace, id }),
      ...(pluginId === undefined ? [] : pluginTargets(snapshot, pluginId)),
    ];
  });
  const volume = read.value.get(CSI_VOLUMES, key);
  if (volume === undefined) throw volumeError('VOLUME_UNKNOWN');
  const status = csiVolumeViewer(read.value)(volume);
  const allocations = stubsOf(status.claims.map(({ allocation }) => allocation));
  return json(encodeVolume({ ...status, allocations }), readHeaders(read));
}

const pluginTargets = (reader: StateReader, value: string): readonly WatchTarget[] => [
  { table: NODES, where: { index: 'csiController', value } },
  { table: NODES, where: { index: 'csiNode', value } },
  { table: JOB_VERSIONS, where: { index: 'csiPlugin', value } },
  ...csiPluginJobKeys(reader, value).flatMap((job) => [
    { table: JOBS, key: jobKey(job) },
    ofJob({ table: ALLOCATIONS }, job),
  ]),
];

const pluginStub = (plugin: CsiPluginStatus): object => encodePluginStub({ plugin });

function* pluginPage(all: readonly CsiPluginStatus[], { common }: ApiRequest): Steps<Page<CsiPluginStatus>> {
  const { filter, nextToken, perPage, reverse } = common;
  const remaining = (reverse ? all.toReversed() : all).filter(
    ({ id }) => nextToken === '' || (reverse ? id <= nextToken : id >= nextToken),
  );
  const rows = yield* filterRows(remaining, filter, pluginStub);
  return perPage === 0 ? { rows } : { rows: rows.slice(0, perPage), nextToken: rows[perPage]?.id };
}

/** Includes those that have not registered the plugin yet, because their events tell why. */
function pluginAllocations(reader: StateReader, { id, controllers, nodes }: CsiPluginStatus): readonly Allocation[] {
  const registered = [...controllers.instances, ...nodes.instances].flatMap(
    ({ plugin }) => reader.get(ALLOCATIONS, plugin.allocId) ?? [],
  );
  const placed = [...controllers.jobs, ...nodes.jobs].flatMap(({ job }) => {
    const groups = job.taskGroups.filter(({ tasks }) => tasks.some(({ csiPlugin }) => csiPlugin?.id === id));
    return [...allocationsOfJob(reader, job)].filter(
      (each) => !isClientTerminal(each) && groups.some(({ name }) => name === each.taskGroup),
    );
  });
  return [...registered, ...placed];
}

/** Each allocation once, the newest first. */
const stubsOf = (allocations: readonly Allocation[]): readonly object[] =>
  [...new Map(allocations.map((each) => [each.id, each])).values()]
    .toSorted((a, b) => b.createIndex - a.createIndex)
    .map((allocation) => encodeAllocationStub(allocation, { taskStates: true, resources: false }));

function isOnNode(reader: StateReader, volume: CsiVolumeRow, prefix: string): boolean {
  const { claims, attachments } = csiVolumeUsage(reader, volume);
  return [...attachments, ...claims.map(({ allocation }) => allocation)].some(({ nodeId }) =>
    nodeId.startsWith(prefix),
  );
}
