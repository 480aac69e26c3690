// Turns the routes into the instances that Traefik's Nomad provider reads. Unlike its file provider, that skips only the
// instance with a bad tag.
import { shortDigest } from '../certificates.js';
import { privateHost, READY_HOST } from '../layout.js';
import { ENABLE, hostRule, isSticky, retryTag, routerTags, stickyTags, withoutRouteTags } from '../routes.js';
import { confineTags, isEnabled, qualified, type Confined, type Confinement } from './confine-tags.js';
import { isHealthy, type Instance, type RouteTable, type Service } from './route-table.js';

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
}

type App = RouteTable['Apps'][number];
const NOWHERE = { Address: '127.0.0.1', Port: 1 };

export function catalogOf(
  { Apps, Services, Grants }: RouteTable,
  warn: (problem: string) => void,
): Catalog & { readonly hostsByNamespace: ReadonlyMap<string, readonly string[]> } {
  const foreign = new Map<string, ReadonlySet<string>>();
  const confinementOf = ({ Namespace: namespace, Name }: Service): Confinement => {
    const domains =
      foreign.get(namespace) ??
      new Set(
        Apps.filter(({ Namespace }) => Namespace !== namespace)
          .flatMap(({ Domains }) => Domains)
          .filter((domain) => !Grants.some((each) => each.Domain === domain && each.Namespace === namespace)),
      );
    foreign.set(namespace, domains);
    return { namespace, foreign: domains, warn: (problem) => warn(`service ${namespace}/${Name}: ${problem}`) };
  };
  const parts = [
    ...Apps.map((app) => ({ ...ofApp(app, confinementOf(app)), namespace: app.Namespace })),
    ...Services.flatMap((service) =>
      ofService(service, confinementOf(service)).map((part) => ({ ...part, namespace: service.Namespace })),
    ),
  ];
  const ready = routerTags('ready', { rule: hostRule(READY_HOST), entrypoints: 'private', service: 'ping@internal' });
  return {
    entries: [
      { ServiceName: 'ready', ...NOWHERE, Tags: [ENABLE, ...ready] },
      ...parts.flatMap(({ entries }) => entries),
    ],
    hosts: [...new Set(parts.flatMap(({ hosts }) => hosts))],
    hostsByNamespace: new Map(
      [...foreign.keys()].map((name) => [
        name,
        [...new Set(parts.flatMap(({ namespace, hosts }) => (namespace === name ? hosts : [])))],
      ]),
    ),
  };
}

/** It matches in any domain of the agents' DNS. */
export const privateRule = ({ Namespace, Name }: Service): string =>
  `HostRegexp(\`^${privateHost(Namespace, Name.replaceAll(/[^\w-]/g, '_'), '').replaceAll('.', '[.]')}\`)`;

/** All its instances get the tags of the newest, because Traefik drops whatever they define differently. */
function ofApp(app: App, confinement: Confinement): Catalog {
  const { Namespace, Name, Domains } = app;
  const healthy = app.Instances.filter(isHealthy);
  const instances = healthy.every(({ Canary }) => Canary) ? healthy : healthy.filter(({ Canary }) => !Canary);
  const given = instances.toSorted((a, b) => b.JobVersion - a.JobVersion)[0]?.Tags ?? [];
  const own = confineTags(isEnabled(given) ? withoutRouteTags(given) : [], confinement);
  const id = `app-${shortDigest(`${Namespace}/${Name}`)}`;
  const [defined] = own.tags.flatMap((tag) => /^traefik\.http\.services\.([^.]+)/i.exec(tag)?.[1] ?? []);
  // The routers of jobs can refer to the service by its name, in which Traefik replaces separators.
  const service = defined ?? (/^[a-z\d]+(?:-[a-z\d]+)*$/i.test(Name) ? qualified(Namespace, Name) : id);
  const tags = [
    ...tagsOf(own),
    ...Domains.flatMap((domain, at) =>
      routerTags(`${id}-${at}`, { rule: hostRule(domain), service, middlewares: 'retry' }),
    ),
    ...routerTags(id, { rule: privateRule(app), entrypoints: 'private', service, middlewares: 'retry' }),
    retryTag('retry'),
    ...(isSticky(given) ? stickyTags(service) : []),
  ];
  return { entries: instances.map((each) => entryOf(service, each, tags)), hosts: [...Domains, ...own.hosts] };
}

function ofService({ Namespace, Name, Instances }: Service, confinement: Confinement): readonly Catalog[] {
  const enabled = Instances.filter(({ Tags }) => isEnabled(Tags));
  const healthy = enabled.filter(isHealthy);
  return (healthy.length > 0 ? healthy : enabled.slice(0, 1)).map((instance) => {
    const confined = confineTags(instance.Tags, confinement);
    const entry =
      healthy.length > 0 ? entryOf(qualified(Namespace, Name), instance, tagsOf(confined)) : unavailable(confined);
    return { entries: [entry], hosts: confined.hosts };
  });
}

/** The rules of a service without a healthy instance answer 503, and its middlewares remain for the routers of others. */
function unavailable({ routers, tags }: Confined): Entry {
  const rules = routers.flatMap(({ protocol, fields: { rule, priority, rulesyntax = 'v3' } }) => {
    if (protocol !== 'http' || rule === undefined) return [];
    const fields = { rule, rulesyntax, priority: `${Number(priority) - 1 || -1}`, service: 'unavailable@file' };
    return routerTags(`down-${shortDigest(JSON.stringify(fields))}`, fields);
  });
  const middlewares = tags.filter((tag) => /^traefik\.http\.middlewares\./i.test(tag));
  return entryOf(qualified('', 'down'), NOWHERE, [ENABLE, ...rules, ...middlewares]);
}

const entryOf = (
  ServiceName: string,
  { Address, Port }: Pick<Instance, 'Address' | 'Port'>,
  Tags: readonly string[],
): Entry => ({ ServiceName, Address, Port, Tags });

const tagsOf = ({ routers, tags }: Confined): readonly string[] => [
  ENABLE,
  ...tags,
  ...routers.flatMap(({ protocol, name, fields }) =>
    Object.entries(fields).map(([field, value]) => `traefik.${protocol}.routers.${name}.${field}=${value}`),
  ),
];
