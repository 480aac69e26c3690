// Decides which namespace may serve which host. The servers know the owners of the domains of apps. A host that only the
// tags of jobs name stays with the namespace that has served it first.
import { groupBy } from '@steppe/values/internal';
import * as v from 'valibot';
import type { Router } from '../tags/router.js';
import { BANDS, type HostRights } from './ranked-routers.js';
import type { RouteTable } from './route-table.js';
import type { Source } from './sources.js';

/** How long a namespace keeps a host that another wants. A job has no instance while it is restarted or moved. */
const GRACE_MS = 3_600_000;

/** The namespaces that hold hosts. `leftMs` is the time at which a holder's rules stopped naming its host. */
export const HOLDERS = v.array(v.object({ host: v.string(), namespace: v.string(), leftMs: v.optional(v.number()) }));
export type Holder = v.InferOutput<typeof HOLDERS>[number];

interface Assignment {
  readonly holders: readonly Holder[];
  /** The hosts that their owners or holders serve with HTTP. */
  readonly httpHosts: ReadonlySet<string>;
  readonly rightsOf: (namespace: string) => HostRights;
}

export function assignHosts(
  { Apps, Grants }: RouteTable,
  sources: ReadonlyMap<string, readonly Source[]>,
  before: { readonly holders: readonly Holder[]; readonly nowMs: number },
): Assignment {
  const owned = new Set(Apps.flatMap(({ Domains }) => Domains));
  const routersOf = (namespace: string): readonly Router[] =>
    (sources.get(namespace) ?? []).flatMap(({ routers }) => routers);
  const hostsOf = (routers: readonly Router[]): readonly string[] =>
    routers.flatMap(({ rule: { hosts } }) => (hosts === 'any' ? [] : hosts)).filter((host) => !owned.has(host));
  const wanted = new Map<string, Set<string>>();
  for (const namespace of sources.keys())
    for (const host of hostsOf(routersOf(namespace)))
      wanted.set(host, (wanted.get(host) ?? new Set<string>()).add(namespace));
  const holders = nextHolders(before.holders, wanted, before.nowMs);
  const holdings = groupBy(holders, ({ namespace }) => namespace);
  const grants = groupBy(Grants, ({ Namespace }) => Namespace);
  const grantedTo = (namespace: string): readonly string[] => (grants.get(namespace) ?? []).map(({ Domain }) => Domain);
  const heldBy = (namespace: string): ReadonlySet<string> =>
    new Set([...grantedTo(namespace), ...(holdings.get(namespace) ?? []).map(({ host }) => host)]);
  const httpHosts = new Set(owned);
  for (const namespace of sources.keys()) {
    const held = heldBy(namespace);
    for (const host of hostsOf(routersOf(namespace).filter(({ protocol }) => protocol === 'http')))
      if (held.has(host)) httpHosts.add(host);
  }
  const rightsOf = (namespace: string): HostRights => {
    const [granted, held] = [grantedTo(namespace), heldBy(namespace)];
    const ofApps = (sources.get(namespace) ?? []).flatMap(({ app }) => app?.Domains ?? []);
    const domains = new Set([...ofApps, ...granted.filter((domain) => owned.has(domain))]);
    return {
      domains,
      hosts: [...new Set([...hostsOf(routersOf(namespace)), ...granted.filter((host) => !owned.has(host))])],
      bandOf: (host, protocol) => {
        // A TCP router would take all connections for the host from its HTTP routers.
        if (protocol === 'tcp' && httpHosts.has(host)) return undefined;
        return domains.has(host) || held.has(host) ? BANDS.own : owned.has(host) ? undefined : BANDS.later;
      },
    };
  };
  return { holders, httpHosts, rightsOf };
}

/**
 * Updates the holders of hosts. If several namespaces begin to name a free host at once, they all hold it.
 * @param wanted - for each host, the namespaces whose rules name it now
 */
export function nextHolders(
  before: readonly Holder[],
  wanted: ReadonlyMap<string, ReadonlySet<string>>,
  nowMs: number,
): readonly Holder[] {
  const kept = before.flatMap(({ host, namespace, leftMs = nowMs }): readonly Holder[] => {
    if (wanted.get(host)?.has(namespace) === true) return [{ host, namespace }];
    return wanted.has(host) && Math.abs(nowMs - leftMs) < GRACE_MS ? [{ host, namespace, leftMs }] : [];
  });
  const held = new Set(kept.map(({ host }) => host));
  const added = [...wanted].flatMap(([host, namespaces]) =>
    held.has(host) ? [] : Array.from(namespaces, (namespace) => ({ host, namespace })),
  );
  return [...kept, ...added];
}
