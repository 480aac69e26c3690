// A service or middleware of Traefik, as far as it may have effect.
import { loadOfMiddleware, NO_LOAD, type Load } from './load.js';
import { checkOf, itemsOf, SAFE_DEFAULTS, type Objection } from './options.js';
import type { Protocol } from './rule.js';

/** Without these, a route admits nobody whom it would otherwise refuse. */
const NEVER_RESTRICTS =
  /^(?:addprefix|buffering|chain|circuitbreaker|compress|contenttype|errors|grpcweb|redirectscheme|retry|stripprefix)\b/;
const REFERENCES = new Map<string, Kind>([
  ['middlewares', 'middlewares'],
  ['chain.middlewares', 'middlewares'],
  ['service', 'services'],
  ['errors.service', 'services'],
]);
const PRIVATE_ADDRESS = /^http:\/\/([\w-]+)\.([\w-]+)\.app\.nomad:4680(?:[/?]|$)/i;
const NOOP_SERVICE = 'noop@internal';
const BALANCER_DEFAULTS = {
  http: ['loadbalancer.passhostheader', 'true'],
  tcp: ['loadbalancer.server.tls', 'false'],
} as const;

type Kind = 'routers' | 'services' | 'middlewares';

export interface TagScope {
  readonly namespace: string;
  readonly trust: readonly string[];
  /** Makes a name unique among all namespaces. */
  readonly qualify: (namespace: string, name: string) => string;
}

/** The tags of one name. */
export interface Block {
  readonly protocol: Protocol;
  readonly kind: Kind;
  readonly name: string;
  /** By their fields in lower case. */
  readonly tags: Map<string, { readonly key: string; readonly field: string; readonly value: string }>;
}

export interface Reference {
  /** That of a definition. */
  readonly id: string;
  /** As a message names it. */
  readonly label: string;
}

export interface Definition extends Reference {
  readonly protocol: Protocol;
  readonly kind: Kind | 'apps';
  readonly namespace: string;
  /** What Traefik gets, with qualified names. */
  readonly fields: ReadonlyMap<string, string>;
  readonly uses: readonly Reference[];
  readonly load: Load;
  readonly isUntrusted: boolean;
  readonly mayRestrict: boolean;
  /** Whether it sets headers that would show its secrets to the instances of another namespace. */
  readonly isPrivate: boolean;
  /** Why it is left out. */
  readonly refusal: string | undefined;
}

export const referenceTo = (
  { protocol, kind, name }: Pick<Definition, 'protocol' | 'kind'> & { readonly name: string },
  { namespace, qualify }: TagScope,
): Reference => ({ id: `${protocol}.${kind}.${qualify(namespace, name)}`, label: `the ${kind.slice(0, -1)} ${name}` });

/** The name under which Traefik knows it. */
export const qualifiedNameOf = ({ id }: Reference): string => id.split('.').slice(2).join('.');

export const isTrusted = ({ trust }: Pick<TagScope, 'trust'>, what = 'all'): boolean =>
  trust.includes('all') || trust.includes(what);

export const needsTrust = (what: string): string => `needs \`steppe ingress enable -trust=${what}\``;

/** With a provider for each namespace, a name in another one is `NAME@nomad-NAMESPACE`. */
export function readReferences(
  protocol: Protocol,
  field: string,
  text: string,
  scope: TagScope,
):
  | { readonly value: string; readonly uses: readonly Reference[]; readonly objection?: Objection | undefined }
  | undefined {
  const kind = REFERENCES.get(field);
  if (kind === undefined) return undefined;
  if (kind === 'services' && text === NOOP_SERVICE) return { value: text, uses: [] };
  let objection: Objection | undefined;
  const uses = (kind === 'services' ? [text] : itemsOf(text)).map((each) => {
    const [name = '', provider = 'nomad'] = each.split('@');
    const namespace = provider === 'nomad' ? scope.namespace : provider.replace(/^nomad-/, '');
    if (!/^nomad(?:-|$)/.test(provider)) objection = { reason: `names ${each}, which is not defined by tags` };
    else if (kind === 'services' && namespace !== scope.namespace && !isTrusted(scope))
      objection = { reason: `names a service of another namespace, which ${needsTrust('all')}` };
    const { id } = referenceTo({ protocol, kind, name }, { ...scope, namespace });
    return { id, label: `the ${kind.slice(0, -1)} ${each}` };
  });
  return { value: uses.map(qualifiedNameOf).join(), uses, objection };
}

/** @param note - takes what is changed or ignored without further consequences */
export function readDefinition(block: Block, scope: TagScope, note: (text: string) => void): Definition {
  const { protocol, kind, tags } = block;
  const isUntrusted = !isTrusted(scope);
  const fields = new Map<string, string>();
  let uses: readonly Reference[] = [];
  let refusal: string | undefined;
  for (const [lower, { key, field, value }] of tags) {
    const references = readReferences(protocol, lower, value, scope);
    uses = uses.concat(references?.uses ?? []);
    const check = checkOf(`${protocol}.${kind}.${lower}`);
    let objection = references?.objection;
    // Some keys make Traefik panic, and stop reading any change.
    if (!/^[^.[\]]+(?:\[\d+\])?(?:\.[^.[\]]+(?:\[\d+\])?)*$/.test(field)) objection = { reason: 'is malformed' };
    else if (isUntrusted)
      objection ??= check === undefined ? { reason: `is unknown, or ${needsTrust('all')}` } : check(value);
    if (lower === 'forwardauth.address') {
      const [, app, namespace] = PRIVATE_ADDRESS.exec(value.toLowerCase()) ?? [];
      if (app !== undefined && namespace === scope.namespace.toLowerCase())
        uses = [...uses, referenceTo({ protocol, kind: 'apps', name: app }, scope)];
      else if (!isTrusted(scope, 'forwardauth'))
        objection = { reason: `is no private address of this namespace, and so ${needsTrust('forwardauth')}` };
    }
    const instead = objection?.instead;
    if (objection !== undefined && instead === undefined) refusal ??= `the tag ${key} ${objection.reason}`;
    else if (objection !== undefined) note(`the tag ${key} ${objection.reason}`);
    // The case matters only to plugins, because Traefik normalizes the names of headers.
    if (instead !== '') fields.set(lower.startsWith('plugin.') ? field : lower, instead ?? references?.value ?? value);
  }
  const given = [...tags.keys()];
  const has = (prefix: string): boolean => given.some((field) => field.startsWith(prefix));
  // The check would have got this status only after a redirect, which it may not follow.
  const followsRedirects = !/^(?:0|f|false)$/i.test(tags.get('loadbalancer.healthcheck.followredirects')?.value ?? '');
  if (isUntrusted && followsRedirects && fields.get('loadbalancer.healthcheck.status')?.startsWith('2') === true)
    fields.delete('loadbalancer.healthcheck.status');
  if (isUntrusted && protocol === 'http')
    for (const [parent, field, value] of SAFE_DEFAULTS)
      if (has(parent) && !fields.has(parent + field)) fields.set(parent + field, value);
  if (has('basicauth') && !tags.get('basicauth.users')?.value.includes(':') && !tags.get('basicauth.usersfile')?.value)
    refusal ??= 'it has no users';
  // Traefik needs one field to make a load balancer.
  const [required, usual] = BALANCER_DEFAULTS[protocol];
  if (kind === 'services' && !fields.has(required)) fields.set(required, usual);
  if (fields.size === 0) refusal ??= 'none of its tags has an effect';
  const isMiddleware = kind === 'middlewares';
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
    mayRestrict: isMiddleware && given.some((field) => !NEVER_RESTRICTS.test(field)),
    isPrivate: [...tags].some(
      ([field, { value }]) => value !== '' && /^headers\.customrequestheaders\.(?!x-forwarded-)/.test(field),
    ),
    refusal,
  };
}

/** The fields of a service for one instance; `undefined` if it leads to a port that is not the instance's own. */
export function fieldsAtInstance(
  { fields, isUntrusted, label }: Definition,
  owns: (port: number | undefined) => boolean,
  note: (text: string) => void,
): ReadonlyMap<string, string> | undefined {
  if (!isUntrusted) return fields;
  const portOf = (name: string): number | undefined =>
    fields.has(`loadbalancer.${name}.port`) ? Number(fields.get(`loadbalancer.${name}.port`)) : undefined;
  if (!owns(portOf('server'))) {
    note(`${label} gets no requests, because an address or port that is not allocated to the job ${needsTrust('all')}`);
    return undefined;
  }
  if (!portOf('healthcheck') || owns(portOf('healthcheck'))) return fields;
  note(`the health check of ${label} has no effect, because its port is not allocated to the job`);
  return new Map([...fields].filter(([field]) => !field.startsWith('loadbalancer.healthcheck')));
}
