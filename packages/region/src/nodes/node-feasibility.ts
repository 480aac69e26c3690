import type { Node, NodeRegistration } from '@steppe/domain';
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';

/** Whether a new registration changes anything that affects feasibility. Resources are not compared. */
export function affectsFeasibility(before: Node, after: Node): boolean {
  const relevant = (node: Node) => [
    [node.datacenter, node.name, node.nodeClass, node.nodePool, node.maxAllocs],
    node.attributes,
    node.meta,
    Object.entries(node.drivers).map(([driver, { detected, healthy }]) => [driver, detected, healthy]),
    networksOf(node),
    node.hostVolumes ?? {},
    Object.entries(node.csiNodePlugins ?? {}).flatMap(([id, { healthy, maxVolumes, topology }]) =>
      healthy ? [id, maxVolumes, topology] : [],
    ),
  ];
  return !isDeepStrictEqual(relevant(before), relevant(after));
}

/** Names of the networks that groups can use on a node. */
const networksOf = ({ resources: { interfaces = [] } }: NodeRegistration): readonly string[] =>
  [...new Set(interfaces.flatMap(({ mode, addresses }) => [mode, ...addresses.map(({ alias }) => alias)]))].toSorted();

/**
 * Hash of the properties that affect feasibility, so that nodes of the same class are checked only once. Attributes
 * named `unique.…` are excluded, because they differ between machines.
 */
export function computedClass(node: NodeRegistration): string {
  const { datacenter, nodeClass, nodePool, attributes, meta, drivers } = node;
  const shared = (values: Readonly<Record<string, string>>) =>
    Object.entries(values)
      .filter(([key]) => !key.startsWith('unique.'))
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
  // Schedulers cache feasibility per class, so the class must cover every input of the feasibility check.
  const usable = Object.entries(drivers).map(([name, { detected, healthy }]) => `${name} ${detected && healthy}`);
  const { networks, interfaces = [] } = node.resources;
  const modes = [...new Set(interfaces.map(({ mode }) => mode))];
  const offered = [usable.toSorted(), modes.toSorted(), networksOf(node), networks.length > 0];
  const content = [datacenter, nodeClass, nodePool, shared(attributes), shared(meta), offered];
  return `v1:${createHash('sha256').update(JSON.stringify(content)).digest('base64url').slice(0, 20)}`;
}
