import { isHealthyService } from '@steppe/domain/internal';
import * as v from 'valibot';
import { shortDigest } from '../certificate-paths.js';
import { DEFAULT_QUOTA } from '../quota/namespace-policy.js';

const INSTANCE = v.object({
  Address: v.string(),
  Port: v.number(),
  Health: v.string(),
  Canary: v.boolean(),
  JobVersion: v.number(),
  Tags: v.array(v.string()),
  /**
   * The ports at its address that are allocated to the instance. The file of an earlier controller may lack this field
   * and the next.
   */
  OwnPorts: v.optional(v.array(v.number())),
  /** Whether the instance has the address to itself, and so all of its ports. */
  OwnsAddress: v.optional(v.boolean()),
});
const SERVICE = v.object({ Namespace: v.string(), Name: v.string(), Instances: v.array(INSTANCE) });
const NAMESPACE_POLICY = v.object({
  Name: v.string(),
  Domains: v.number(),
  Orders: v.number(),
  Routes: v.optional(v.number()),
  Trust: v.array(v.string()),
});

/** The reply of `/v1/steppe/ingress/routes`, which the controller also keeps in a file. */
export const ROUTE_TABLE = v.object({
  Apps: v.array(v.object({ ...SERVICE.entries, Domains: v.array(v.string()), CreateIndex: v.optional(v.number()) })),
  Services: v.array(SERVICE),
  Grants: v.array(v.object({ Domain: v.string(), Namespace: v.string() })),
  /** The table has all changes of the region's state up to this index. */
  Index: v.optional(v.number()),
  /** The quota and the trust of each namespace. The file of an earlier controller may lack them. */
  Namespaces: v.optional(v.array(NAMESPACE_POLICY)),
  NodeAddresses: v.array(v.string()),
});

export type RouteTable = v.InferOutput<typeof ROUTE_TABLE>;
export type Service = v.InferOutput<typeof SERVICE>;
export type Instance = v.InferOutput<typeof INSTANCE>;

/** The policy of a namespace, or the default one if the table has none. */
export const policyIn = ({ Namespaces = [] }: RouteTable, Name: string): v.InferOutput<typeof NAMESPACE_POLICY> =>
  Namespaces.find((each) => each.Name === Name) ?? {
    Name,
    Domains: DEFAULT_QUOTA.domains,
    Orders: DEFAULT_QUOTA.orders,
    Trust: [],
  };

/** Identifies an app in the names of its routers. An app that is destroyed and created again gets a new ID. */
export const appIdOf = ({ Namespace, Name, CreateIndex = 0 }: RouteTable['Apps'][number]): string =>
  shortDigest(`${Namespace}/${Name}/${CreateIndex}`);

export const isHealthy = ({ Health }: Instance): boolean => isHealthyService(Health);

/**
 * A changed health check makes all instances of a service pending at once. This keeps those that were healthy in
 * service until the check has a result.
 */
export function keepPendingInService(table: RouteTable, before: RouteTable | undefined): RouteTable {
  const keyOf = ({ Namespace, Name }: Service, { Address, Port }: Instance): string =>
    `${Namespace} ${Name} ${Address} ${Port}`;
  const served = new Set(
    [...(before?.Apps ?? []), ...(before?.Services ?? [])].flatMap((service) =>
      service.Instances.filter(isHealthy).map((each) => keyOf(service, each)),
    ),
  );
  const keep = <T extends Service>(service: T): T => {
    if (service.Instances.some(isHealthy)) return service;
    const isKept = (each: Instance): boolean => each.Health === 'pending' && served.has(keyOf(service, each));
    return {
      ...service,
      Instances: service.Instances.map((each) => (isKept(each) ? { ...each, Health: 'warning' } : each)),
    };
  };
  return { ...table, Apps: table.Apps.map(keep), Services: table.Services.map(keep) };
}
