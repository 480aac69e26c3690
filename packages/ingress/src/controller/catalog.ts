// Turns the route table into everything that Traefik routes by. This module is pure: the controller does the I/O.
import { errorMessage } from '@steppe/values';
import { groupBy } from '@steppe/values/internal';
import { confineTags } from '../tags/confine-tags.js';
import { DefinitionGraph } from '../tags/definition-graph.js';
import { costBudgetOf } from '../tags/load.js';
import { isTrusted } from '../tags/scope.js';
import { entriesOf, type Entry } from './catalog-entries.js';
import { assignHosts, type Holder } from './host-holders.js';
import { routersOfNamespace } from './namespace-routes.js';
import { BANDS, domainGuardOf, httpsMarkerOf, type HostRights, type RankedRouter } from './ranked-routers.js';
import { policyIn, type RouteTable } from './route-table.js';
import { sourceOfApp, sourcesOfService, type Source } from './sources.js';

const ANY_CONNECTION = 'HostSNI(`*`)';

export interface Catalog {
  readonly entries: readonly Entry[];
  /** The hosts that need a certificate. */
  readonly hosts: readonly string[];
  /** The same hosts by namespace, with the domains of apps first. Several namespaces can have the same host. */
  readonly hostsByNamespace: ReadonlyMap<string, readonly string[]>;
  /** The caller passes these to the next call, so that hosts stay with their namespaces. */
  readonly holders: readonly Holder[];
}

interface CatalogContext {
  readonly holders: readonly Holder[];
  readonly nowMs: number;
  readonly certificates: readonly { readonly names: readonly string[] }[];
  /** The first letter of the names of routers. */
  readonly routerPrefix?: string;
  /** Replaces `confineTags` with a version that caches. */
  readonly confine?: typeof confineTags;
}

/** Receives a sentence about a tag that has no effect, and the namespace of that tag. */
type Warn = (problem: string, namespace: string) => void;

/** For each name, the names of every certificate that has it. */
type CertificateIndex = ReadonlyMap<string, readonly { readonly names: readonly string[] }[]>;

export function catalogOf(
  table: RouteTable,
  warn: Warn,
  context: CatalogContext = { holders: [], nowMs: 0, certificates: [] },
): Catalog {
  const sourcesByNamespace = readSources(table, warn, context.confine);
  const sources = [...sourcesByNamespace.values()].flat();
  const definitions = sources.flatMap((source) => source.definitions);
  const graph = new DefinitionGraph(definitions, { isComplete: true });
  const servers = groupBy(
    sources.flatMap((source) => source.servers),
    ({ definition }) => definition.id,
  );
  const certificates = indexCertificates(context);
  const { holders, httpHosts, rightsOf } = assignHosts(table, sourcesByNamespace, context);

  const usedIds = new Set<string>();
  const hostsByNamespace = new Map<string, readonly string[]>();
  const routers = [...sourcesByNamespace].flatMap(([namespace, own]) => {
    const rights = rightsOf(namespace);
    const policy = policyIn(table, namespace);
    hostsByNamespace.set(namespace, hostsToCertify(own, rights));
    return routersOfNamespace(own, {
      namespace,
      isUntrusted: !isTrusted({ trust: policy.Trust }),
      budget: costBudgetOf(policy.Routes ?? 0),
      rights,
      graph,
      countServers: (id) => servers.get(id)?.length ?? 0,
      sharesCertificate: sharedCertificateTest(certificates, rights),
      use: (id) => usedIds.add(id),
    });
  });
  // The loop also visits the IDs that it adds.
  for (const id of usedIds) for (const reference of graph.get(id)?.uses ?? []) usedIds.add(reference.id);

  return {
    entries: entriesOf({
      routers: withHostGuards(routers, table, httpHosts),
      middlewares: [...usedIds].flatMap((id) => graph.get(id) ?? []).filter(({ kind }) => kind === 'middlewares'),
      servers: [...usedIds].flatMap((id) => servers.get(id) ?? []),
      routerPrefix: context.routerPrefix ?? 'r',
      stickyServiceIds: new Set(sources.flatMap(({ app, appService }) => (app?.isSticky && appService?.id) || [])),
    }),
    hosts: [...new Set([...table.Apps.flatMap(({ Domains }) => Domains), ...[...hostsByNamespace.values()].flat()])],
    hostsByNamespace,
    holders,
  };
}

function readSources(table: RouteTable, warn: Warn, confine = confineTags): ReadonlyMap<string, readonly Source[]> {
  const appsByNamespace = groupBy(table.Apps, ({ Namespace }) => Namespace);
  const servicesByNamespace = groupBy(table.Services, ({ Namespace }) => Namespace);
  const readNamespace = (namespace: string): readonly Source[] => {
    const { Trust: trust } = policyIn(table, namespace);
    const context = { trust, confine, warn: (problem: string) => warn(problem, namespace) };
    const apps = appsByNamespace.get(namespace) ?? [];
    try {
      const services = (servicesByNamespace.get(namespace) ?? []).flatMap((each) => sourcesOfService(each, context));
      return apps.map((app) => sourceOfApp(app, context)).concat(services);
    } catch (error) {
      // Any tag of a namespace may restrict any of its routes, so none of them stays open.
      context.warn(`the namespace ${namespace} is closed, because its tags cannot be read: ${errorMessage(error)}`);
      return apps.map((app) => sourceOfApp({ ...app, Instances: [] }, context));
    }
  };
  const namespaces = new Set([...appsByNamespace.keys(), ...servicesByNamespace.keys()]);
  return new Map(Array.from(namespaces, (namespace) => [namespace, readNamespace(namespace)]));
}

/** The domains of a namespace's apps, and the hosts of its routers that no app of another namespace owns. */
function hostsToCertify(sources: readonly Source[], { bandOf }: HostRights): readonly string[] {
  const domains = sources.flatMap(({ app }) => app?.Domains ?? []);
  const hosts = sources.flatMap(({ routers }) => routers).flatMap(({ certifiedHosts }) => certifiedHosts);
  return [...new Set([...domains, ...hosts.filter((host) => bandOf(host, 'http') !== undefined)])];
}

const indexCertificates = ({ certificates }: CatalogContext): CertificateIndex =>
  groupBy(
    certificates.flatMap(({ names }) => names.map((name) => ({ name, names }))),
    ({ name }) => name,
  );

/** Returns a test for whether a host's certificate is a wildcard, or has a name that is not the namespace's own. */
function sharedCertificateTest(certificates: CertificateIndex, rights: HostRights): (host: string) => boolean {
  const hosts = new Set(rights.hosts);
  const isOwn = (name: string): boolean => rights.domains.has(name) || hosts.has(name);
  return (host) =>
    certificates.has(host.replace(/^[^.]*/, '*')) ||
    (certificates.get(host) ?? []).some(({ names }) => !names.every(isOwn));
}

/** If a router matches any host, this adds the routers that keep it from the hosts of other HTTP routers. */
function withHostGuards(
  routers: readonly RankedRouter[],
  { Apps }: RouteTable,
  httpHosts: ReadonlySet<string>,
): readonly RankedRouter[] {
  const hasCatchAll = (protocol: RankedRouter['protocol']): boolean =>
    routers.some((each) => each.protocol === protocol && each.band === BANDS.anyHost);
  const markers = hasCatchAll('tcp') && httpHosts.size > 0 ? [httpsMarkerOf([...httpHosts])] : [];
  if (!hasCatchAll('http')) return [...routers.map(withCompoundCatchAll), ...markers];
  const guards = [...groupBy(Apps, ({ Namespace }) => Namespace).values()]
    .map((apps) => apps.flatMap(({ Domains }) => Domains))
    .filter((domains) => domains.length > 0)
    .map(domainGuardOf);
  return [...routers, ...guards, ...markers];
}

/**
 * The ingress's HTTP rules avoid `Host`, so Traefik assumes that they need every connection, and prefers them to the plain
 * TCP rule for all connections. It does not prefer them to an equivalent compound rule.
 */
const withCompoundCatchAll = (router: RankedRouter): RankedRouter =>
  router.fields['rule'] === ANY_CONNECTION
    ? { ...router, fields: { ...router.fields, rule: `${ANY_CONNECTION} && ${ANY_CONNECTION}` } }
    : router;
