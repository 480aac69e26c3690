// Turns the routes into the instances that Traefik's Nomad provider reads. Unlike its file provider, that skips only the
// instance with a bad tag. So whatever has unchecked tags is an instance of its own, as is each server of a service.
import { errorMessage } from '@steppe/values';
import { groupBy } from '@steppe/values/internal';
import { READY_HOST } from '../job/layout.js';
import { ATTEMPTS, ENABLE, hostRule, routerTags, STICKY_FIELDS } from '../tags/app-tags.js';
import { DefinitionGraph } from '../tags/definition-graph.js';
import { isTrusted } from '../tags/definition.js';
import { costBudgetOf } from '../tags/load.js';
import { assignHosts, type Holder } from './host-holders.js';
import { routersOfNamespace } from './namespace-routes.js';
import { BANDS, guardOf, httpsMarkOf, tagsOfRouters, type RankedRouter } from './ranked-routers.js';
import { policyIn, type RouteTable } from './route-table.js';
import { sourceOfApp, sourcesOfService, type Server, type Source } from './sources.js';

export interface Entry {
  readonly ServiceName: string;
  readonly Address: string;
  readonly Port: number;
  readonly Tags: readonly string[];
}

export interface Catalog {
  readonly entries: readonly Entry[];
  /** Those that need a certificate. */
  readonly hosts: readonly string[];
  /** The same, with the domains of apps first. Several namespaces can have one host. */
  readonly hostsByNamespace: ReadonlyMap<string, readonly string[]>;
  /** For the next call. */
  readonly holders: readonly Holder[];
}

interface CatalogContext {
  readonly holders: readonly Holder[];
  readonly nowMs: number;
  readonly certificates: readonly { readonly names: readonly string[] }[];
}

const NOWHERE = { Address: '127.0.0.1', Port: 1 };
/** Traefik gives an instance without a router a default one, so each repeats this. */
const READY = routerTags('ready', { rule: hostRule(READY_HOST), entrypoints: 'private', service: 'ping@internal' });
/** Traefik reads the names in one instance in quadratic time. */
const NAMES_PER_ENTRY = 32;
const RETRY = `traefik.http.middlewares.retry.retry.attempts=${ATTEMPTS}`;

export function catalogOf(
  table: RouteTable,
  warn: (problem: string) => void,
  context: CatalogContext = { holders: [], nowMs: 0, certificates: [] },
): Catalog {
  const sources = readSources(table, warn);
  const all = [...sources.values()].flat();
  const graph = new DefinitionGraph(
    all.flatMap(({ definitions }) => definitions),
    true,
  );
  const servers = groupBy(
    all.flatMap((source) => source.servers),
    ({ definition }) => definition.id,
  );
  const { holders, httpHosts, rightsOf } = assignHosts(table, sources, context);
  const used = new Set<string>();
  const hostsByNamespace = new Map<string, readonly string[]>();
  const shared = groupBy(
    context.certificates.flatMap(({ names }) => names.map((name) => ({ name, names }))),
    ({ name }) => name,
  );
  const routers = [...sources].flatMap(([namespace, own]) => {
    const rights = rightsOf(namespace);
    const terms = policyIn(table, namespace);
    const tagged = own.flatMap((source) => source.routers);
    const certified = tagged
      .flatMap((router) => router.certified)
      .filter((host) => rights.bandOf(host, 'http') !== undefined);
    const domains = own.flatMap(({ app }) => app?.Domains ?? []);
    hostsByNamespace.set(namespace, [...new Set([...domains, ...certified])]);
    const named = new Set(rights.hosts);
    const isOwn = (name: string): boolean => rights.domains.has(name) || named.has(name);
    return routersOfNamespace(own, {
      namespace,
      isUntrusted: !isTrusted({ trust: terms.Trust }),
      budget: costBudgetOf(terms.Routes ?? 0),
      rights,
      graph,
      countServers: (id) => servers.get(id)?.length ?? 0,
      sharesCertificate: (host) =>
        shared.has(host.replace(/^[^.]*/, '*')) || (shared.get(host) ?? []).some(({ names }) => !names.every(isOwn)),
      use: (id) => used.add(id),
    });
  });
  for (const id of used) for (const each of graph.get(id)?.uses ?? []) used.add(each.id);
  const sticky = new Set(all.flatMap(({ app, appService }) => (app?.isSticky === true ? (appService?.id ?? []) : [])));
  const middlewares = [...used].flatMap((id) => graph.get(id) ?? []).filter(({ kind }) => kind === 'middlewares');
  const tagsOfMiddlewares = (isUntrusted: boolean): readonly (readonly string[])[] =>
    middlewares.filter((each) => each.isUntrusted === isUntrusted).map(({ id, fields }) => tagsOf(id, fields));
  return {
    entries: [
      entryOf([...READY, RETRY]),
      ...joined(tagsOfRouters(withGuards(routers, table, httpHosts))).map(entryOf),
      ...[...joined(tagsOfMiddlewares(true)), ...tagsOfMiddlewares(false)].map((tags) => entryOf([...READY, ...tags])),
      ...[...used].flatMap((id) => servers.get(id)?.map((each) => entryOfServer(each, sticky.has(id))) ?? []),
    ],
    hosts: [...new Set([...table.Apps.flatMap(({ Domains }) => Domains), ...[...hostsByNamespace.values()].flat()])],
    hostsByNamespace,
    holders,
  };
}

function readSources(table: RouteTable, warn: (problem: string) => void): ReadonlyMap<string, readonly Source[]> {
  const apps = groupBy(table.Apps, ({ Namespace }) => Namespace);
  const services = groupBy(table.Services, ({ Namespace }) => Namespace);
  return new Map(
    Array.from(new Set([...apps.keys(), ...services.keys()]), (namespace) => {
      const context = { trust: policyIn(table, namespace).Trust, warn };
      const own = apps.get(namespace) ?? [];
      try {
        const others = (services.get(namespace) ?? []).flatMap((service) => sourcesOfService(service, context));
        return [namespace, own.map((app) => sourceOfApp(app, context)).concat(others)];
      } catch (error) {
        // Any of its tags may restrict any of its routes.
        warn(`the namespace ${namespace} is closed, because its tags cannot be read: ${errorMessage(error)}`);
        return [namespace, own.map((app) => sourceOfApp({ ...app, Instances: [] }, context))];
      }
    }),
  );
}

/** Adds what keeps the hosts of HTTP routers from rules for any host. Those of TCP need trust. */
function withGuards(
  routers: readonly RankedRouter[],
  { Apps }: RouteTable,
  httpHosts: ReadonlySet<string>,
): readonly RankedRouter[] {
  const hasAnyHost = (protocol: string): boolean =>
    routers.some((each) => each.protocol === protocol && each.band === BANDS.anyHost);
  const [forHttp, forTcp] = [hasAnyHost('http'), hasAnyHost('tcp')];
  const guards = Array.from(groupBy(forHttp ? Apps : [], ({ Namespace }) => Namespace).values(), (apps) =>
    apps.flatMap(({ Domains }) => Domains),
  ).flatMap((domains) => (domains.length > 0 ? guardOf(domains) : []));
  // Traefik takes an HTTP rule without `Host` for one that needs all connections, and so precedes this plain TCP rule.
  const ofTcp = (router: RankedRouter): RankedRouter =>
    !forHttp && router.fields['rule'] === 'HostSNI(`*`)'
      ? { ...router, fields: { ...router.fields, rule: 'HostSNI(`*`) && HostSNI(`*`)' } }
      : router;
  return [...routers.map(ofTcp), ...guards, ...(forTcp && httpHosts.size > 0 ? [httpsMarkOf([...httpHosts])] : [])];
}

const joined = (all: readonly (readonly string[])[]): readonly (readonly string[])[] =>
  Array.from({ length: Math.ceil(all.length / NAMES_PER_ENTRY) }, (_, at) =>
    all.slice(at * NAMES_PER_ENTRY, (at + 1) * NAMES_PER_ENTRY).flat(),
  );

function entryOfServer({ Address, Port, definition, fields }: Server, isSticky: boolean): Entry {
  const tags = tagsOf(definition.id, new Map([...fields, ...(isSticky ? STICKY_FIELDS : [])]));
  return { ...entryOf(definition.protocol === 'http' ? [...READY, ...tags] : tags), Address, Port };
}

const entryOf = (tags: readonly string[]): Entry => ({ ServiceName: 'unused', ...NOWHERE, Tags: [ENABLE, ...tags] });

const tagsOf = (id: string, fields: ReadonlyMap<string, string>): readonly string[] =>
  Array.from(fields, ([field, value]) => `traefik.${id}.${field}=${value}`);
