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
  /** The ports at the address that are allocated to it, or whether all are. The file of an earlier controller may lack both. */
  OwnPorts: v.optional(v.array(v.number())),
  OwnsAddress: v.optional(v.boolean()),
});
const SERVICE = v.object({ Namespace: v.string(), Name: v.string(), Instances: v.array(INSTANCE) });
const TERMS = v.object({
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
  /** The share of each, and what it is trusted with. The file of an earlier controller may have none. */
  Namespaces: v.optional(v.array(TERMS)),
  NodeAddresses: v.array(v.string()),
});

export type RouteTable = v.InferOutput<typeof ROUTE_TABLE>;
export type Service = v.InferOutput<typeof SERVICE>;
export type Instance = v.InferOutput<typeof INSTANCE>;

export const policyIn = ({ Namespaces = [] }: RouteTable, Name: string): v.InferOutput<typeof TERMS> =>
  Namespaces.find((each) => each.Name === Name) ?? {
    Name,
    Domains: DEFAULT_QUOTA.domains,
    Orders: DEFAULT_QUOTA.orders,
    Trust: [],
  };

/** Stands for an app in the names of its routers. One that is destroyed and created again is another. */
export const ownerOf = ({ Namespace, Name, CreateIndex = 0 }: RouteTable['Apps'][number]): string =>
  shortDigest(`${Namespace}/${Name}/${CreateIndex}`);

export const isHealthy = ({ Health }: Instance): boolean => isHealthyService(Health);

/** A changed check makes all instances pending at once. They stay in service until it has a result. */
export function withRechecked(table: RouteTable, before: RouteTable | undefined): RouteTable {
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
