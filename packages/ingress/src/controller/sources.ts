// Chooses the instances that get requests, and reads their tags.
import { enablesTraefik } from '@steppe/domain/internal';
import { groupBy, LRUCache } from '@steppe/values/internal';
import { isIP } from 'node:net';
import { shortDigest } from '../certificate-paths.js';
import { isSticky } from '../tags/app-tags.js';
import type { ConfinedTags, confineTags } from '../tags/confine-tags.js';
import { fieldsAtInstance, type Definition } from '../tags/definition.js';
import { isTrusted } from '../tags/scope.js';
import { isHealthy, type Instance, type RouteTable, type Service } from './route-table.js';

const MAX_PORT = 65_535;
/** Caches the digests of namespaces, which every name needs at every change of the routes. */
const PREFIXES = new LRUCache<string, string>({ max: 1_000 });

/** An instance behind a service of Traefik. */
export interface Server extends Pick<Instance, 'Address' | 'Port'> {
  readonly definition: Definition;
  readonly fields: ReadonlyMap<string, string>;
}

/** The instances of a service that have the same tags. */
export interface Source extends Omit<ConfinedTags, 'notes'> {
  readonly servers: readonly Server[];
  /** Whether any of the instances is healthy. */
  readonly isUp: boolean;
  readonly app: (RouteTable['Apps'][number] & { readonly isSticky: boolean }) | undefined;
  readonly warn: (problem: string) => void;
}

interface SourceContext {
  readonly trust: readonly string[];
  readonly confine: typeof confineTags;
  readonly warn: (problem: string) => void;
}

/**
 * Prefixes a name with a digest of its namespace. The namespace itself would be ambiguous, because Traefik replaces the
 * separators in some names with hyphens.
 */
function qualified(namespace: string, name: string): string {
  const prefix = PREFIXES.get(namespace) ?? shortDigest(namespace);
  PREFIXES.set(namespace, prefix);
  return `${prefix}-${/^[\w-]*$/.test(name) ? name : `~${shortDigest(name)}`}`;
}

/**
 * All instances of an app get the tags of the newest, because Traefik drops whatever they define differently. Canaries
 * get requests only if no other instance is healthy.
 */
export function sourceOfApp(app: RouteTable['Apps'][number], context: SourceContext): Source {
  const healthy = app.Instances.filter(isHealthy);
  const instances = healthy.every(({ Canary }) => Canary) ? healthy : healthy.filter(({ Canary }) => !Canary);
  const [newest] = (instances.length > 0 ? instances : app.Instances).toSorted((a, b) => b.JobVersion - a.JobVersion);
  const tags = newest?.Tags ?? [];
  return { ...readSource(app, { tags, instances, isApp: true }, context), app: { ...app, isSticky: isSticky(tags) } };
}

/**
 * Groups the instances of a service by their tags. If none is healthy, the service's rules answer 503, and its
 * middlewares remain for the routers of other services.
 */
export function sourcesOfService(service: Service, context: SourceContext): readonly Source[] {
  const enabled = service.Instances.filter(({ Tags }) => enablesTraefik(Tags));
  const healthy = enabled.filter(isHealthy);
  const groups = groupBy(healthy.length > 0 ? healthy : enabled.slice(0, 1), ({ Tags }) => JSON.stringify(Tags));
  const ranked = Array.from(groups.values(), (same) => ({ same, rank: rankOf(same) })).toSorted(
    (a, b) => b.rank - a.rank,
  );
  // During an update, the routers and middlewares of the newest version hold for all instances.
  const ranks = new Map<string, number>();
  return ranked.map(({ same, rank }) => {
    const given = { tags: same[0]?.Tags ?? [], instances: same.filter(isHealthy), isApp: false };
    const source = readSource(service, given, context);
    for (const { id } of [...source.routers, ...source.definitions]) if (!ranks.has(id)) ranks.set(id, rank);
    return {
      ...source,
      routers: source.routers.filter(({ id }) => ranks.get(id) === rank),
      definitions: source.definitions.filter(({ id, kind }) => kind !== 'middlewares' || ranks.get(id) === rank),
    };
  });
}

/**
 * Ranks instances by their newest job version. Canaries rank last, so their tags affect no others before a promotion.
 */
const rankOf = (instances: readonly Instance[]): number =>
  instances.reduce((best, { Canary, JobVersion }) => Math.max(best, Canary ? -1 : JobVersion), -1);

function readSource(
  { Namespace: namespace, Name: name }: Service,
  { tags, instances, isApp }: { tags: readonly string[]; instances: readonly Instance[]; isApp: boolean },
  context: SourceContext,
): Source {
  const warn = (problem: string): void => context.warn(`service ${namespace}/${name}: ${problem}`);
  const confined = context.confine({ name, tags, isApp }, { namespace, trust: context.trust, qualify: qualified });
  confined.notes.forEach(warn);
  const servers = confined.definitions
    .filter(({ kind, refusal }) => kind === 'services' && refusal === undefined)
    .flatMap((definition) =>
      instances.flatMap((instance) => {
        const fields = fieldsAtInstance(definition, (port) => owns(instance, port ?? instance.Port), warn);
        const { Address, Port } = instance;
        // One invalid port would make Traefik fail to decode the whole catalog, for all namespaces.
        const isValid = Address !== '' && Number.isInteger(Port) && Port >= 0 && Port <= MAX_PORT;
        const hasPort = Port > 0 || isTrusted(context) || definition.fields.has('loadbalancer.server.port');
        return fields !== undefined && isValid && hasPort ? [{ Address, Port, definition, fields }] : [];
      }),
    );
  const { routers, definitions, appService } = confined;
  return { routers, definitions, appService, servers, isUp: instances.length > 0, app: undefined, warn };
}

const owns = ({ Address, OwnPorts = [], OwnsAddress = false }: Instance, port: number): boolean =>
  isIP(Address) !== 0 && !Address.includes('%') && (OwnsAddress || OwnPorts.includes(port));
