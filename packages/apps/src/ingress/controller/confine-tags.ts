// The tags of jobs are untrusted. Traefik gets a copy that can neither collide with the names of another namespace, nor match its domains.
import { hostsInTags } from '@steppe/domain/internal';
import { shortDigest } from '../certificates.js';
import { hostRule } from '../routes.js';
import { hostsOfRule } from './rule-hosts.js';

const KEY = /^traefik\.(http|tcp)\.(routers|services|middlewares)\.([^.[\]\s]+)\.([ -~]+)$/i;
const REFERENCE = /^(?:middlewares|service|chain\.middlewares|errors\.service)$/i;
const KEPT_FIELD = /^(?:rule|rulesyntax|priority|middlewares|service|tls|tls\.passthrough)$/;

export interface Confinement {
  readonly namespace: string;
  /** The domains that the namespace may not serve. */
  readonly foreign: ReadonlySet<string>;
  readonly warn: (problem: string) => void;
}

interface Router {
  readonly protocol: string;
  readonly name: string;
  /** By their names in lower case. */
  readonly fields: Readonly<Record<string, string>>;
}

export interface Confined {
  readonly routers: readonly Router[];
  /** Those of services and middlewares. */
  readonly tags: readonly string[];
  /** Those that need a certificate. */
  readonly hosts: readonly string[];
}

/** Traefik replaces all separators in some names with hyphens, so the namespace itself would be ambiguous. */
export const qualified = (namespace: string, name: string): string => `${shortDigest(namespace)}-${name}`;

export const isEnabled = (tags: readonly string[]): boolean =>
  tags.some((tag) => /^traefik\.enable *= *true *$/i.test(tag));

export function confineTags(given: readonly string[], confinement: Confinement): Confined {
  const { namespace, foreign, warn } = confinement;
  const found = new Map<string, Router & { readonly fields: Record<string, string> }>();
  const tags: string[] = [];
  for (const tag of given.filter((each) => each.startsWith('traefik.') && each.includes('='))) {
    const [key, text] = [tag.slice(0, tag.indexOf('=')).trim(), tag.slice(tag.indexOf('=') + 1).trim()];
    const [, protocol = '', kind = '', own = '', field = ''] = KEY.exec(key) ?? [];
    const value = REFERENCE.test(field) ? qualifiedReferences(namespace, text) : text;
    const name = qualified(namespace, own);
    if (key === 'traefik.nomad.canary') tags.push(tag);
    else if (kind.toLowerCase() === 'routers') {
      const id = `${protocol}.${own}`.toLowerCase();
      const router = found.get(id) ?? {
        protocol: protocol.toLowerCase(),
        name: name.replaceAll(/[^\w-]/g, shortDigest),
        fields: {},
      };
      found.set(id, router);
      router.fields[field.toLowerCase()] = value;
    } else if (kind !== '') tags.push(`traefik.${protocol}.${kind}.${name}.${field}=${value}`);
    else if (key !== 'traefik.enable') warn(`the tag ${key} is ignored`);
  }
  const routers = [...found.values()].filter(({ name, fields: { entrypoints = 'websecure' } }) => {
    const isPublic = entrypoints.split(',').some((each) => each.trim() === 'websecure');
    if (!isPublic) warn(`the router ${name} is ignored, because it is not for the entry point websecure`);
    return isPublic;
  });
  return {
    routers: routers.flatMap((router) => confineRouter(router, confinement) ?? []),
    tags,
    hosts: routers.flatMap(certifiedHosts).filter((host) => !foreign.has(host)),
  };
}

/** With a provider for each namespace, a name in another one is `NAME@nomad-NAMESPACE`. */
const qualifiedReferences = (namespace: string, text: string): string =>
  text
    .split(',')
    .map((each) => {
      const [name = '', provider = 'nomad'] = each.trim().split('@');
      if (name === '' || (name === 'noop' && provider === 'internal')) return each;
      return qualified(provider === 'nomad' ? namespace : provider.replace(/^nomad-/, ''), name);
    })
    .join();

function confineRouter(router: Router, { foreign, warn }: Confinement): Router | undefined {
  const { protocol, name, fields: given } = router;
  const ignore = (reason: string): undefined => {
    warn(`the router ${name} is ignored, because ${reason}`);
  };
  // Options that do not exist can only be meant to restrict access.
  if ((given['tls.options'] ?? 'default') !== 'default') return ignore('its TLS options do not exist');
  const hasTls = Object.keys(given).some((field) => field.startsWith('tls.'));
  const fields = {
    ...(hasTls && { tls: 'true' }),
    ...Object.fromEntries(Object.entries(given).filter(([field]) => KEPT_FIELD.test(field))),
    entrypoints: 'websecure',
  };
  const { rule, priority } = given;
  // The default rule matches no domain, nor does a TCP router without TLS. One for all names comes after those of HTTP.
  if (rule === undefined || (protocol === 'tcp' && (!('tls' in fields) || rule === 'HostSNI(`*`)')))
    return { ...router, fields };
  const matcher = protocol === 'tcp' ? (host: string): string => `HostSNI(\`${host}\`)` : hostRule;
  const hosts = hostsOfRule(rule);
  if (hosts === undefined) return ignore('its rule is malformed');
  const excluded = hosts === 'any' ? [...foreign] : hosts.filter((host) => foreign.has(host));
  if (hosts !== 'any') for (const host of excluded) warn(`the domain ${host} belongs to another namespace`);
  const confined = excluded.length === 0 ? rule : `(${rule}) && !(${excluded.map(matcher).join(' || ')})`;
  // The default priority is the length of the rule.
  return {
    ...router,
    fields: { ...fields, rule: confined, priority: priority && priority !== '0' ? priority : `${rule.length}` },
  };
}

function certifiedHosts({ protocol, fields }: Router): readonly string[] {
  if (protocol === 'tcp' && fields['tls.certresolver'] === undefined) return [];
  const listed = Object.entries(fields).flatMap(([field, value]) =>
    field.startsWith('tls.domains') ? value.split(',') : [],
  );
  const ruled = hostsOfRule(fields['rule'] ?? '');
  const rules = [...listed, ...(typeof ruled === 'object' ? ruled : [])].map((host) => hostRule(host.trim()));
  return hostsInTags([fields['rule'], ...rules].map((rule) => `traefik.rule=${rule}`)).filter((host) =>
    /\.[a-z][^.]*$/.test(host),
  );
}
