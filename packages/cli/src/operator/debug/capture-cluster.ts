import type { RequestParameters } from '@steppe/api';
import { jsonField } from '../../shared/json-field.js';
import type { DebugSession } from './debug-session.js';
import { directoryName, type DebugTarget, type DebugTargets } from './debug-targets.js';

const CSI: RequestParameters = { type: 'csi' };

/** Requests of every interval: file, path and parameters. */
const STATE: readonly (readonly [file: string, path: string, query?: RequestParameters])[] = [
  ['jobs', '/v1/jobs'],
  ['deployments', '/v1/deployments'],
  ['evaluations', '/v1/evaluations'],
  ['allocations', '/v1/allocations'],
  ['nodes', '/v1/nodes'],
  ['metrics', '/v1/metrics'],
  ['operator-raft', '/v1/operator/raft/configuration'],
  ['operator-scheduler', '/v1/operator/scheduler/configuration'],
  ['operator-autopilot-health', '/v1/operator/autopilot/health'],
  ['license', '/v1/operator/license'],
];

/** Captures, once, which agents belong to the cluster and how they are configured. */
export async function captureCluster(session: DebugSession, { members, leader }: DebugTargets): Promise<void> {
  await session.bundle.writeJson('cluster/members.json', members);
  await session.bundle.writeJson('cluster/leader.json', leader);
  await session.json('/v1/agent/self', {}, 'cluster/agent-self.json');
  await session.json('/v1/namespaces', {}, 'cluster/namespaces.json');
  await session.json('/v1/regions', {}, 'cluster/regions.json');
  await session.json('/v1/agent/health', {}, 'cluster/agent-health.json');
}

/** Captures information about the host of an agent. */
export async function captureHost(session: DebugSession, { id, directory, query }: DebugTarget): Promise<void> {
  const what = `Failed to query the host of ${id}`;
  try {
    const named = query.node_id === '' ? { server_id: query.server_id } : { node_id: query.node_id };
    const text = (await session.bytes('/v1/agent/host', named)).toString('utf8');
    // Agents without this route respond with their web UI.
    if (text.startsWith('<')) throw new Error('unavailable on this agent');
    await session.bundle.writeJson(`${directory}/agent-host.json`, JSON.parse(text));
  } catch (error) {
    session.report(what, error);
  }
}

/** Captures the current state of the cluster. */
export async function captureState(session: DebugSession, round: string): Promise<void> {
  const directory = `interval/${round}`;
  for (const [file, path, query = {}] of STATE) await session.json(path, query, `${directory}/${file}.json`);
  await captureEach(session, directory, { list: '/v1/plugins', each: '/v1/plugin/csi/{id}', file: 'csi-plugins' });
  await captureEach(session, directory, { list: '/v1/volumes', each: '/v1/volume/csi/{id}', file: 'csi-volumes' });
}

/** Captures a list and each of its items. */
async function captureEach(
  session: DebugSession,
  directory: string,
  { list, each, file }: { readonly list: string; readonly each: string; readonly file: string },
): Promise<void> {
  const found = await session.json(list, CSI, `${directory}/${file}.json`);
  if (!Array.isArray(found)) return;
  for (const item of found) {
    const [id, namespace] = [jsonField(item, 'ID'), jsonField(item, 'Namespace')];
    if (typeof id !== 'string') continue;
    // With -namespace=*, several volumes can have one ID.
    const key = typeof namespace === 'string' ? { namespace, id } : { id };
    const name = directoryName((key.namespace ?? 'default') === 'default' ? id : `${key.namespace}/${id}`);
    await session.json(each, key, `${directory}/${file.slice(0, -1)}-${name}.json`);
  }
}

/** Warnings about agent versions; they do not stop the capture. */
export function versionWarnings(targets: readonly DebugTarget[]): readonly string[] {
  return targets.flatMap(({ id, version }) => {
    const parts = /^v?(\d+)\.(\d+)\.(\d+)(?:[-+].*)?$/.exec(version)?.slice(1).map(Number);
    if (parts === undefined) return [`Cannot parse the version of ${id}: "${version}"`];
    const [major = 0, minor = 0, patch = 0] = parts;
    // Nomad: a profile request could crash these versions.
    const isFragile = major === 0 && minor === 11 && patch <= 2;
    return isFragile ? [`${id} runs version ${version}, which profiling could crash`] : [];
  });
}
