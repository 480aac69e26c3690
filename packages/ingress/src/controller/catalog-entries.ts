// Writes routers, middlewares and servers as the tags of instances, which Traefik's Nomad provider reads. That provider
// skips only the instance with a bad tag, whereas the file provider would reject everything. Each server, and each
// middleware with unchecked tags, is therefore an instance of its own.
import { READY_HOST } from '../job/layout.js';
import { ENABLE_TAG, hostRule, RETRY_ATTEMPTS, routerTags, STICKY_FIELDS } from '../tags/app-tags.js';
import type { Definition } from '../tags/definition.js';
import { tagsOfRouters, type RankedRouter } from './ranked-routers.js';
import type { Server } from './sources.js';

type Tags = readonly string[];

/** An instance, in the JSON of Nomad's service API. */
export interface Entry {
  readonly ServiceName: string;
  readonly Address: string;
  readonly Port: number;
  readonly Tags: Tags;
}

interface CatalogContents {
  readonly routers: readonly RankedRouter[];
  readonly middlewares: readonly Definition[];
  readonly servers: readonly Server[];
  readonly stickyServiceIds: ReadonlySet<string>;
  readonly routerPrefix: string;
}

export const INDEX_HOST = 'index.invalid';
export const INDEX_HEADER = 'x-steppe-index';

/** The address of the instances that only carry tags. No router leads to them. */
const NO_ADDRESS = { Address: '127.0.0.1', Port: 1 };
/** The router of the health check. Traefik gives an instance without a router a default one, so those repeat this. */
const READY = routerTags('ready', { rule: hostRule(READY_HOST), entrypoints: 'private', service: 'ping@internal' });
const RETRY = `traefik.http.middlewares.retry.retry.attempts=${RETRY_ATTEMPTS}`;
/** Traefik's time to read an instance grows with the square of the number of its names. */
const NAMES_PER_ENTRY = 32;

export function entriesOf({
  routers,
  middlewares,
  servers,
  stickyServiceIds,
  routerPrefix,
}: CatalogContents): readonly Entry[] {
  const checked = middlewares.filter(({ isUntrusted }) => isUntrusted).map(tagsOf);
  const unchecked = middlewares.filter(({ isUntrusted }) => !isUntrusted).map(tagsOf);
  return [
    entryOf([...READY, RETRY]),
    ...inBatches(tagsOfRouters(routers, routerPrefix)).map(entryOf),
    ...[...inBatches(checked), ...unchecked].map((tags) => entryOf([...READY, ...tags])),
    ...servers.map((server) => entryOfServer(server, stickyServiceIds.has(server.definition.id))),
  ];
}

/**
 * An entry that makes the proxy answer with the index of its catalog. Traefik applies a catalog at once, so the answer
 * is evidence for all other entries. No tag of a job can put a router on this entry point.
 */
export const indexEntryOf = (index: number): Entry =>
  entryOf([
    ...routerTags('index', {
      rule: hostRule(INDEX_HOST),
      entrypoints: 'private',
      middlewares: 'index',
      service: 'ping@internal',
    }),
    `traefik.http.middlewares.index.headers.customresponseheaders.${INDEX_HEADER}=${index}`,
  ]);

const inBatches = (tagsByName: readonly Tags[]): readonly Tags[] =>
  Array.from({ length: Math.ceil(tagsByName.length / NAMES_PER_ENTRY) }, (_, at) =>
    tagsByName.slice(at * NAMES_PER_ENTRY, (at + 1) * NAMES_PER_ENTRY).flat(),
  );

function entryOfServer({ Address, Port, definition, fields }: Server, isSticky: boolean): Entry {
  const tags = tagsOf({ id: definition.id, fields: new Map([...fields, ...(isSticky ? STICKY_FIELDS : [])]) });
  return { ...entryOf(definition.protocol === 'http' ? [...READY, ...tags] : tags), Address, Port };
}

const entryOf = (tags: Tags): Entry => ({ ServiceName: 'unused', ...NO_ADDRESS, Tags: [ENABLE_TAG, ...tags] });

const tagsOf = ({ id, fields }: Pick<Definition, 'id' | 'fields'>): Tags =>
  Array.from(fields, ([field, value]) => `traefik.${id}.${field}=${value}`);
