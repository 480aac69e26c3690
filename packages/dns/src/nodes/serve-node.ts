import { isIngress, isSameDigest, secretDigest } from '@steppe/domain/internal';
import type { StateStore } from '@steppe/state';
import { NODE_SECRETS, NODES, REGION_IDENTITY, REGION_IDENTITY_KEY } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import type { ServiceSource } from '../catalog/service-source.js';
import { StateSource } from '../catalog/state-source.js';
import type { ServicesReply, ServicesRequest } from './get-services.js';

interface ServeNodeDeps {
  readonly state: StateStore;
  /** The current `dns.node_namespaces`. */
  readonly allowed: () => readonly string[];
  readonly signal: AbortSignal;
}

/** Answers a node's read of services. Its access is checked again after the wait, during which it may have ended. */
export async function serveNode(request: ServicesRequest, deps: ServeNodeDeps): Promise<ServicesReply> {
  const reply = refusalOf(request, deps) ?? (await readServices(new StateSource(deps.state), request, deps.signal));
  return refusalOf(request, deps) ?? reply;
}

function refusalOf(
  { nodeId, secretId, read, namespace, service, epoch }: ServicesRequest,
  { state, allowed }: ServeNodeDeps,
): ServicesReply | undefined {
  const snapshot = state.snapshot();
  // Servers that have lost their state must not make nodes forget their services.
  if (epoch !== '' && epoch !== snapshot.get(REGION_IDENTITY, REGION_IDENTITY_KEY)?.epoch) return { refused: 'epoch' };
  const digest = snapshot.get(NODES, nodeId) && snapshot.get(NODE_SECRETS, nodeId)?.digest;
  if (digest === undefined || !isSameDigest(digest, secretDigest(new Secret(secretId)))) return { refused: 'node' };
  // The private addresses of apps lead there from every node.
  if (read === 'instances' && isIngress(namespace, service)) return undefined;
  return allowed().includes(namespace) ? undefined : { refused: 'namespace' };
}

async function readServices(
  source: ServiceSource,
  { read, namespace, service, minIndex }: ServicesRequest,
  signal: AbortSignal,
): Promise<ServicesReply> {
  const options = { index: minIndex, signal };
  if (read === 'changes') return source.changes(namespace, options);
  if (read === 'names') {
    const { index, value } = await source.names(namespace, options);
    return { index, value: value.map((name) => ({ name, instances: [] })) };
  }
  const { index, value } = await source.instances(namespace, service, options);
  return { index, value: [{ name: service, instances: value }] };
}
