// Decides which routers of a namespace are open, and where they lead.
import { groupBy } from '@steppe/values/internal';
import { privateHost } from '../job/layout.js';
import { privateNameOf } from '../tags/confine-tags.js';
import type { DefinitionGraph } from '../tags/definition-graph.js';
import { OVER_BUDGET } from '../tags/load.js';
import { qualifiedNameOf } from '../tags/references.js';
import type { Router } from '../tags/router.js';
import {
  BANDS,
  NamespaceRouters,
  UNAVAILABLE,
  type HostRights,
  type RankedRouter,
  type RouterMode,
} from './ranked-routers.js';
import { appIdOf } from './route-table.js';
import type { Source } from './sources.js';

interface RouteContext {
  readonly namespace: string;
  readonly isUntrusted: boolean;
  /** The total cost that the routers may have if the namespace is untrusted. */
  readonly budget: number;
  readonly rights: HostRights;
  readonly graph: DefinitionGraph;
  /** How many instances a service has. */
  readonly countServers: (id: string) => number;
  /** Whether the certificate for a host is also valid for names that the namespace does not have. */
  readonly sharesCertificate: (host: string) => boolean;
  /** Marks a service or a middleware as used, so that Traefik gets it and all that it refers to. */
  readonly use: (id: string) => void;
}

/** A router, and the instances whose tags define it. */
interface SourcedRouter {
  readonly router: Router;
  readonly source: Source;
}

export function routersOfNamespace(sources: readonly Source[], context: RouteContext): readonly RankedRouter[] {
  const routers = new NamespaceRouters(context.rights, context.isUntrusted ? context.budget : Infinity);
  const privateRouters = sources.flatMap((source) => addApp(source, routers, context) ?? []);
  const tagged = sources.flatMap((source) => source.routers.map((router) => ({ source, router })));
  for (const namesakes of groupBy(tagged, ({ router }) => router.id).values())
    for (const variant of distinctVariants(namesakes)) addRouter(variant, routers, context);
  return routers.all.concat(privateRouters);
}

/** Merges the equal routers among those with one name. If healthy instances disagree, their variants are all refused. */
function distinctVariants(namesakes: readonly SourcedRouter[]): readonly SourcedRouter[] {
  if (namesakes.length === 1) return namesakes;
  const keyOf = ({ router: { rule, priority, fields, refusal } }: SourcedRouter): string =>
    JSON.stringify([rule, `${priority}`, fields, refusal]);
  const variants = [...groupBy(namesakes, keyOf).values()].map((equal) => {
    const [first] = equal;
    const isUp = equal.some(({ source }) => source.isUp);
    return { router: first.router, source: { ...first.source, isUp } };
  });
  if (variants.filter(({ source }) => source.isUp).length <= 1) return variants;
  return variants.map(({ router, source }) => ({
    source,
    router: source.isUp ? { ...router, refusal: router.refusal ?? 'instances define it differently' } : router,
  }));
}

/** Adds the routers for the domains of an app, and returns the router for its private address. */
function addApp(
  { app, appService, warn }: Source,
  routers: NamespaceRouters,
  { graph, countServers, use }: RouteContext,
): RankedRouter | undefined {
  if (app === undefined) return undefined;
  const verdict = appService && graph.verdictOf(appService);
  const refusal = verdict?.refusal ?? (routers.trySpend(verdict?.load.cost ?? 0) ? undefined : OVER_BUDGET);
  if (refusal !== undefined) warn(`the app answers 503, because ${refusal}`);
  const isOpen = appService !== undefined && refusal === undefined && countServers(appService.id) > 0;
  if (isOpen) use(appService.id);
  const target = isOpen ? { service: qualifiedNameOf(appService), middlewares: 'retry' } : undefined;
  const appId = appIdOf(app);
  // Every service has one field. Any further one comes from a tag, for which Traefik may reject the service.
  const needsStandby = (graph.get(appService?.id ?? '')?.fields.size ?? 0) > 1;
  routers.addDomains({ domains: app.Domains, appId, target, needsStandby });
  // The rule ends before the domain of the agents' DNS, because operators can change that.
  const rule = `HostRegexp(\`^${privateHost(app.Namespace, privateNameOf(app.Name), '').replaceAll('.', '[.]')}\`)`;
  const fields = { ...(target ?? UNAVAILABLE), rule, entrypoints: 'private' };
  return { protocol: 'http', band: BANDS.own, priority: 0n, mode: isOpen ? 'open' : 'standby', fields, appId };
}

function addRouter({ router, source }: SourcedRouter, routers: NamespaceRouters, context: RouteContext): void {
  const { graph, countServers, use } = context;
  const { isUp, warn, app } = source;
  warnOfForeignHosts(router, context.rights, warn);
  const { refusal, mayRestrict, load } = graph.verdictOfRouter(router, context);
  if (refusal !== undefined) warn(`${router.label} passes on no request, because ${refusal}`);
  const services = router.uses.filter(({ id }) => id.includes('.services.'));
  // A router that protects nothing is dropped with its service, so that a broader router can take over.
  const hasLostService = services.some(({ id }) => graph.get(id) === undefined);
  if (hasLostService && isUp && !mayRestrict && router.refusal === undefined) return;

  let mode: RouterMode = 'standby';
  if (isUp && !router.isForOtherEntryPoint) {
    if (refusal !== undefined) mode = 'closed';
    else if (services.every(({ id }) => countServers(id) > 0)) mode = 'open';
  }
  if (!router.lacksRule) {
    const state = { mode, mayRestrict, cost: mode === 'open' ? load.cost : 0, appId: app && appIdOf(app) };
    if (routers.tryAdd(withoutSharedConnections(router, context), state)) {
      if (mode === 'open') for (const { id } of router.uses) use(id);
      return;
    }
    warn(`${router.label} passes on no request, because ${OVER_BUDGET}`);
  }
  if (mayRestrict) routers.closeHostsOf(router);
}

const namedHostsOf = ({ rule: { hosts } }: Router): readonly string[] => (hosts === 'any' ? [] : hosts);

function warnOfForeignHosts(router: Router, { bandOf }: HostRights, warn: Source['warn']): void {
  for (const host of namedHostsOf(router)) {
    const band = bandOf(host, router.protocol);
    if (bandOf(host, 'http') === undefined) warn(`the domain ${host} belongs to another namespace`);
    else if (band === undefined)
      warn(`${router.label} gets no connections for ${host}, because an HTTP router serves it`);
    if (band === BANDS.later) warn(`another namespace has served ${host} first, so its rules come first`);
  }
}

/**
 * With HTTP/2, a browser sends the requests for all names of a certificate over one connection. A TCP router that ends TLS
 * with a shared certificate would get the requests of other namespaces, so it is limited to HTTP/1.1.
 */
function withoutSharedConnections(router: Router, { isUntrusted, sharesCertificate }: RouteContext): Router {
  const endsTls = router.fields['tls.passthrough'] === 'false';
  if (!isUntrusted || !endsTls || !namedHostsOf(router).some(sharesCertificate)) return router;
  return { ...router, fields: { ...router.fields, 'tls.options': 'http1@file' } };
}
