// Turns the tags of a service or a middleware into the definition that Traefik gets.
import type { Block } from './blocks.js';
import { loadOfMiddleware, NO_LOAD, type Load } from './load.js';
import { SAFE_DEFAULTS } from './options.js';
import { referenceTo, type Reference, type ReferenceKind } from './references.js';
import type { Protocol } from './rule.js';
import { isTrusted, needsTrust, type Note, type TagScope } from './scope.js';
import { vetTag } from './vet-tag.js';

/** The types of middlewares whose absence never admits a visitor who would otherwise be refused. */
const NEVER_RESTRICTS =
  /^(?:addprefix|buffering|chain|circuitbreaker|compress|contenttype|errors|grpcweb|redirectscheme|retry|stripprefix)\b/;
/** Request headers often carry credentials for the app. The `X-Forwarded` headers only describe the request. */
const PRIVATE_HEADER = /^headers\.customrequestheaders\.(?!x-forwarded-)/;
const HEALTH_CHECK = 'loadbalancer.healthcheck';
/** Traefik creates a load balancer only if it has a field, so every service gets this one with its default value. */
const BALANCER_FIELD = {
  http: ['loadbalancer.passhostheader', 'true'],
  tcp: ['loadbalancer.server.tls', 'false'],
} as const;

/** A service or a middleware of Traefik, reduced to what its namespace may configure. */
export interface Definition extends Reference {
  readonly protocol: Protocol;
  readonly kind: ReferenceKind;
  readonly namespace: string;
  /** The options that Traefik gets, with qualified names. */
  readonly fields: ReadonlyMap<string, string>;
  readonly uses: readonly Reference[];
  readonly load: Load;
  readonly isUntrusted: boolean;
  /** Whether it may refuse visitors, so that a route must not stay open without it. */
  readonly mayRestrict: boolean;
  /** Whether it sets request headers, which would show its secrets to the instances of another namespace. */
  readonly isPrivate: boolean;
  /** Why the definition is left out; `undefined` if Traefik gets it. */
  readonly refusal: string | undefined;
}

type Fields = Map<string, string>;

interface VettedTags {
  readonly fields: Fields;
  readonly uses: readonly Reference[];
  readonly refusal: string | undefined;
}

export function readDefinition(block: Block, scope: TagScope, note: Note): Definition {
  const { protocol, kind, tags } = block;
  const isUntrusted = !isTrusted(scope);
  const isMiddleware = kind === 'middlewares';
  const { fields, uses, refusal: tagRefusal } = vetTags(block, scope, note);
  if (isUntrusted) {
    dropStatusAfterRedirect(block, fields);
    addSafeDefaults(block, fields);
  }
  if (kind === 'services') addBalancerField(protocol, fields);
  const refusal = tagRefusal ?? incompleteness(block, fields);
  const { id, label } = referenceTo(block, scope);
  return {
    id,
    label,
    protocol,
    kind,
    namespace: scope.namespace,
    fields,
    uses,
    load: isMiddleware && refusal === undefined ? loadOfMiddleware(fields) : NO_LOAD,
    isUntrusted,
    mayRestrict: isMiddleware && [...tags.keys()].some((field) => !NEVER_RESTRICTS.test(field)),
    isPrivate: [...tags].some(([field, { value }]) => value !== '' && PRIVATE_HEADER.test(field)),
    refusal,
  };
}

/** A violation that has a replacement is only noted. The first one without a replacement refuses the whole definition. */
function vetTags(block: Block, scope: TagScope, note: Note): VettedTags {
  const fields: Fields = new Map();
  const uses: (readonly Reference[])[] = [];
  let refusal: string | undefined;
  for (const [field, tag] of block.tags) {
    const vetted = vetTag(block, tag, scope);
    uses.push(vetted.uses);
    const { reason, replacement } = vetted.violation ?? {};
    if (replacement !== undefined) note(`the tag ${tag.key} ${reason}`);
    else if (reason !== undefined) refusal ??= `the tag ${tag.key} ${reason}`;
    // The case of a field matters only to plugins, because Traefik normalizes the names of headers.
    if (replacement !== '') fields.set(field.startsWith('plugin.') ? tag.field : field, replacement ?? vetted.value);
  }
  return { fields, uses: uses.flat(), refusal };
}

/**
 * The health checks of an untrusted namespace never follow redirects. A check that was written to follow them may see its
 * expected 2xx status only after a redirect, so it falls back to Traefik's default, which also accepts the redirect.
 */
function dropStatusAfterRedirect({ tags }: Block, fields: Fields): void {
  const wantsRedirects = !/^(?:0|f|false)$/i.test(tags.get(`${HEALTH_CHECK}.followredirects`)?.value ?? '');
  const status = `${HEALTH_CHECK}.status`;
  if (wantsRedirects && fields.get(status)?.startsWith('2') === true) fields.delete(status);
}

function addSafeDefaults(block: Block, fields: Fields): void {
  if (block.protocol !== 'http') return;
  for (const [parent, field, value] of SAFE_DEFAULTS)
    if (hasTagBelow(block, parent) && !fields.has(parent + field)) fields.set(parent + field, value);
}

function addBalancerField(protocol: Protocol, fields: Fields): void {
  const [field, value] = BALANCER_FIELD[protocol];
  if (!fields.has(field)) fields.set(field, value);
}

/** Why Traefik could not use a definition whose single tags are all allowed. */
function incompleteness(block: Block, fields: Fields): string | undefined {
  const valueOf = (field: string): string => block.tags.get(field)?.value ?? '';
  const hasUsers = valueOf('basicauth.users').includes(':') || valueOf('basicauth.usersfile') !== '';
  if (hasTagBelow(block, 'basicauth') && !hasUsers) return 'it has no users';
  return fields.size === 0 ? 'none of its tags has an effect' : undefined;
}

const hasTagBelow = ({ tags }: Block, prefix: string): boolean =>
  [...tags.keys()].some((field) => field.startsWith(prefix));

/**
 * The fields of a service for one of its instances. An untrusted namespace may direct Traefik only to its own ports.
 * @param ownsPort - whether a port is allocated to the instance; `undefined` stands for the port that it has registered
 * @returns `undefined` if the instance must get no requests
 */
export function fieldsAtInstance(
  { fields, isUntrusted, label }: Definition,
  ownsPort: (port: number | undefined) => boolean,
  note: Note,
): ReadonlyMap<string, string> | undefined {
  if (!isUntrusted) return fields;
  const portIn = (field: string): number | undefined => (fields.has(field) ? Number(fields.get(field)) : undefined);
  if (!ownsPort(portIn('loadbalancer.server.port'))) {
    note(`${label} gets no requests, because an address or port that is not allocated to the job ${needsTrust('all')}`);
    return undefined;
  }
  const checkedPort = portIn(`${HEALTH_CHECK}.port`);
  if (!checkedPort || ownsPort(checkedPort)) return fields;
  note(`the health check of ${label} has no effect, because its port is not allocated to the job`);
  return new Map([...fields].filter(([field]) => !field.startsWith(HEALTH_CHECK)));
}
