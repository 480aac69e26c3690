import type { ConsulService, KnownService } from './consul-service.js';

/** The node that registers a service. Several may share a Consul agent. */
export interface ServiceOwner {
  readonly nodeId: string;
  /** The advertised address of its HTTP API. */
  readonly address: string;
}

const OWNER_KEY = 'steppe-node';
/** Consul refuses a service with more. */
const MAX_META_KEYS = 64;

export function withOwner(service: ConsulService, owner: ServiceOwner | undefined): ConsulService {
  if (owner === undefined) return service;
  const Meta = { ...service.Meta, [OWNER_KEY]: `${owner.nodeId}@${owner.address}` };
  return Object.keys(Meta).length > MAX_META_KEYS ? service : { ...service, Meta };
}

/** A node that has lost its data has a new id, and knows its leftovers by their address. Earlier releases left no mark. */
export function isOfAnotherNode({ Meta }: KnownService, owner: ServiceOwner | undefined): boolean {
  const [nodeId, address] = Meta[OWNER_KEY]?.split('@') ?? [];
  return address !== undefined && nodeId !== owner?.nodeId && address !== owner?.address;
}
