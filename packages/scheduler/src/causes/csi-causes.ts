import type { Node } from '@steppe/domain';
import type { PlacementCause } from '@steppe/domain/internal';
import { groupBy } from '@steppe/values/internal';
import { nodePlugin, type CsiObstacle } from '../csi/claim-ledger.js';
import { claimsFor } from '../csi/claims.js';
import type { VolumeUser } from '../feasibility/volumes.js';
import type { PlacementContext } from '../placement/placement-context.js';
import type { CsiUser } from '../state/scheduling-state.js';
import { causeOf, counted, listed, quoted } from './wording.js';

/** Explains why an allocation cannot claim its CSI volumes on these nodes. */
export function csiCauses(
  user: VolumeUser,
  nodes: readonly Node[],
  context: PlacementContext,
): readonly PlacementCause[] {
  const claims = claimsFor(user.group, user.name) ?? [];
  const found = nodes.flatMap((node) => {
    const obstacle = context.csi.obstacle(node, claims);
    return obstacle === undefined ? [] : { node, obstacle };
  });
  const alike = groupBy(found, ({ obstacle: { kind, claim } }) => `${kind} ${claim.volumeId}`);
  return [...alike.values()]
    .flatMap(([first, ...rest]) => (first === undefined ? [] : { ...first, count: rest.length + 1 }))
    .toSorted((a, b) => CLOSEST_FIRST.indexOf(a.obstacle.kind) - CLOSEST_FIRST.indexOf(b.obstacle.kind))
    .map(({ node, obstacle, count }) => {
      const message = describe(obstacle, user, counted(count, 'node'));
      return causeOf('csi', count, message, message + aboutNode(obstacle, node));
    });
}

const CLOSEST_FIRST: readonly CsiObstacle['kind'][] = [
  'no volume',
  'deleting',
  'writer',
  'mode',
  'limit',
  'unhealthy',
  'other node',
  'topology',
  'no plugin',
];

function describe(obstacle: CsiObstacle, user: VolumeUser, where: string): string {
  const volume = `CSI volume ${quoted(obstacle.claim.volumeId)}`;
  const plugin = 'volume' in obstacle ? `Node plugin ${quoted(obstacle.volume.pluginId)} of ${volume}` : '';
  switch (obstacle.kind) {
    case 'no volume':
      return `${volume} does not exist in namespace ${quoted(user.job.namespace)} (see "volume create" and "volume register")`;
    case 'deleting':
      return `${volume} is being deleted`;
    case 'no plugin':
      return `${plugin} does not run on ${where}`;
    case 'unhealthy':
      return `${plugin} is unhealthy on ${where}`;
    case 'limit':
      return `${plugin} allows no more volumes on ${where}`;
    case 'topology':
      return `${volume} is accessible only from ${listed(obstacle.volume.topologies.map(segmentsText))}, which excludes ${where}`;
    case 'writer':
      return `${volume} allows one writer, which is ${quoted(obstacle.rival.name)}${aboutRival(obstacle.rival, user)}`;
    case 'mode':
      return `${volume} is used by ${quoted(obstacle.rival.name)} with another access_mode or attachment_mode, which excludes ${where}`;
    case 'other node':
      return `${volume} is limited to the node of ${quoted(obstacle.rival.name)} by a single-node access mode, which excludes ${where}`;
  }
}

function aboutRival({ clientStatus, name }: CsiUser, user: VolumeUser): string {
  if (clientStatus === 'unknown')
    return '. Its node is disconnected, and it keeps the volume until it is lost or stopped';
  return name === user.name ? '. A canary cannot share the volume: set canary = 0 in the update block' : '';
}

function aboutNode(obstacle: CsiObstacle, node: Node): string {
  const plugin = 'volume' in obstacle ? nodePlugin(node, obstacle.volume.pluginId) : undefined;
  if (plugin === undefined) return '';
  const name = quoted(node.name);
  if (obstacle.kind === 'unhealthy') return `; ${name} reports ${quoted(plugin.healthDescription, 200)}`;
  if (obstacle.kind === 'limit') return `; the limit of ${name} is ${plugin.maxVolumes}`;
  return obstacle.kind === 'topology' ? `; the topology of ${name} is ${quoted(segmentsText(plugin.topology))}` : '';
}

const segmentsText = (segments: Readonly<Record<string, string>>): string =>
  Object.entries(segments)
    .map(([key, value]) => `${key}=${value}`)
    .join();
