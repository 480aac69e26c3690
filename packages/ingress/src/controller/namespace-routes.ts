// Decides which routers of a namespace are open, and where they lead.
import { groupBy } from '@steppe/values/internal';
import { privateHost } from '../job/layout.js';
import { privateNameOf, type Router } from '../tags/confine-tags.js';
import type { DefinitionGraph } from '../tags/definition-graph.js';
import { qualifiedNameOf } from '../tags/definition.js';
import { OVER_BUDGET } from '../tags/load.js';
import { BANDS, NamespaceRouters, type RankedRouter, type Rights } from './ranked-routers.js';
import { ownerOf } from './route-table.js';
import type { Source } from './sources.js';

interface RouteContext {
  readonly namespace: string;
  readonly isUntrusted: boolean;
  readonly budget: number;
  readonly rights: Rights;
  readonly graph: DefinitionGraph;
  /** How many instances a service has. */
  readonly countServers: (id: string) => number;
  /** Whether the certificate for a host is also valid for names that the namespace does not have. */
  readonly sharesCertificate: (host: string) => boolean;
  /** Gives Traefik a service or middleware, and all that it uses. */
  readonly use: (id: string) => void;
}

export function routersOfNamespace(sources: readonly Source[], context: RouteContext): readonly RankedRouter[] {
  const routers = new NamespaceRouters(context.rights, context.isUntrusted ? context.budget : Infinity);
  const addresses = sources.flatMap((source) => addApp(source, routers, context));
  const all = sources.flatMap((source) => source.routers.map((router) => ({ source, router })));
  for (const same of groupBy(all, ({ router }) => router.id).values()) {
    const serving = same.some(({ source }) => source.isUp) ? same.filter(({ source }) => source.isUp) : [];
    const keyOf = ({ router: { rule, priority, fields, refusal } }: (typeof same)[number]): string =>
      same.length === 1 ? '' : JSON.stringify([rule, `${priority}`, fields, refusal]);
    const isAmbiguous = groupBy(serving, keyOf).size > 1;
    for (const [first, ...rest] of groupBy(same, keyOf).values()) {
      if (first === undefined) continue;
      const isUp = [first, ...rest].some(({ source }) => source.isUp);
      const refusal = first.router.refusal ?? (isUp && isAmbiguous ? 'instances define it differently' : undefined);
      addRouter({ ...first.router, refusal }, { ...first.source, isUp }, routers, context);
    }
  }
  return routers.all.concat(addresses);
}

/** @returns the router for its private address */
function addApp(
  { app, appService, warn }: Source,
  routers: NamespaceRouters,
  context: RouteContext,
): readonly RankedRouter[] {
  if (app === undefined) return [];
  const verdict = appService && context.graph.verdictOf(appService);
  const refusal = verdict?.refusal ?? (routers.spend(verdict?.load.cost ?? 0) ? undefined : OVER_BUDGET);
  if (refusal !== undefined) warn(`the app answers 503, because ${refusal}`);
  const isOpen = appService !== undefined && refusal === undefined && context.countServers(appService.id) > 0;
  if (isOpen) context.use(appService.id);
  const target = isOpen ? { service: qualifiedNameOf(appService), middlewares: 'retry' } : undefined;
  const owner = ownerOf(app);
  // Traefik may reject a service that tags have changed.
  routers.addDomains(
    { domains: app.Domains, owner },
    target,
    (context.graph.get(appService?.id ?? '')?.fields.size ?? 0) > 1,
  );
  // It matches in any domain of the agents' DNS.
  const rule = `HostRegexp(\`^${privateHost(app.Namespace, privateNameOf(app.Name), '').replaceAll('.', '[.]')}\`)`;
  const fields = { ...(target ?? { service: 'unavailable@file' }), rule, entrypoints: 'private' };
  return [{ protocol: 'http', band: BANDS.own, priority: 0n, step: isOpen ? 1 : 0, fields, owner }];
}

function addRouter(
  router: Router,
  { isUp, warn, app }: Pick<Source, 'isUp' | 'warn' | 'app'>,
  routers: NamespaceRouters,
  context: RouteContext,
): void {
  const { graph, rights, countServers } = context;
  const { label, rule, uses } = router;
  const hosts = rule.hosts === 'any' ? [] : rule.hosts;
  for (const host of hosts) {
    const band = rights.bandOf(host, router.protocol);
    if (rights.bandOf(host, 'http') === undefined) warn(`the domain ${host} belongs to another namespace`);
    else if (band === undefined) warn(`${label} gets no connections for ${host}, because an HTTP router serves it`);
    if (band === BANDS.later) warn(`another namespace has served ${host} first, so its rules come first`);
  }
  const { refusal, mayRestrict, load } = graph.verdictOfRouter(router, context);
  if (refusal !== undefined) warn(`${label} passes on no request, because ${refusal}`);
  const services = uses.filter(({ id }) => id.includes('.services.'));
  const isServed = services.every(({ id }) => countServers(id) > 0);
  // Another router may stand in for a service that has gone.
  if (isUp && !mayRestrict && router.refusal === undefined && services.some(({ id }) => graph.get(id) === undefined))
    return;
  const step =
    !isUp || router.isElsewhere || (refusal === undefined && !isServed)
      ? 'standby'
      : refusal === undefined
        ? 'open'
        : 'closed';
  const cost = step === 'open' ? load.cost : 0;
  const state = { step, mayRestrict, cost, owner: app && ownerOf(app) } as const;
  if (!router.lacksRule && routers.add(withoutSharedConnections(router, hosts, context), state)) {
    if (step === 'open') for (const { id } of uses) context.use(id);
    return;
  }
  if (!router.lacksRule) warn(`${label} passes on no request, because ${OVER_BUDGET}`);
  if (mayRestrict) routers.closeHostsOf(router);
}

/** With HTTP/2, a browser sends the requests for all names of a certificate over one connection, which a TCP router would get. */
const withoutSharedConnections = (router: Router, hosts: readonly string[], context: RouteContext): Router =>
  context.isUntrusted && router.fields['tls.passthrough'] === 'false' && hosts.some(context.sharesCertificate)
    ? { ...router, fields: { ...router.fields, 'tls.options': 'http1@file' } }
    : router;
