// The tags of jobs are untrusted. This decides what Traefik gets of them, for the ingress and for whoever warns of its effects.
import { enablesTraefik, hostsInTags, isRouteTag } from '@steppe/domain/internal';
import {
  isTrusted,
  needsTrust,
  qualifiedNameOf,
  readDefinition,
  readReferences,
  referenceTo,
  type Block,
  type Definition,
  type Reference,
  type TagScope,
} from './definition.js';
import { itemsOf } from './options.js';
import { parseRule, type Protocol, type Rule, type RuleSyntax } from './rule.js';

const KEY = /^traefik\.(http|tcp)\.(routers|services|middlewares)\.([^.[\]\s]+)\.(.+)$/is;
const ROUTER_FIELD =
  /^(?:rule|rulesyntax|priority|middlewares|service|entrypoints|tls(?:\.(?:passthrough|options|certresolver|domains\[\d+\]\.(?:main|sans)))?)$/;
/** A misspelling of these can only be meant to restrict access. */
const RESTRICTING_FIELD = /^(?:middleware|parentref|entrypoint|rule|tls\.option)/;
const ELSEWHERE = 'it is not for the entry point websecure';
const GUARDING = /^(?:(?:basic|digest|forward)auth|ip(?:allow|white)list|chain|plugin)\./;
/** What `steppe deploy` writes under its own names, apart from rules and services. */
const GENERATED =
  /^traefik\.http\.(?:services\.|routers\.[^.]+\.(?:rule=|service=|middlewares=steppe_[^,]*$)|middlewares\.[^.]+\.retry\.)/;

export interface Router {
  readonly protocol: Protocol;
  readonly label: string;
  /** That of its tags, which instances may share. */
  readonly id: string;
  readonly rule: Rule;
  readonly syntax: RuleSyntax;
  readonly priority: bigint;
  /** `service`, `middlewares` and those of TLS, with qualified names. */
  readonly fields: Readonly<Record<string, string>>;
  readonly uses: readonly Reference[];
  /** The hosts that need a certificate. */
  readonly certified: readonly string[];
  /** Whether it has options that are left out, and may restrict access. */
  readonly mayRestrict: boolean;
  /** Whether it is for another entry point, so that it only keeps broader routers from what it may guard. */
  readonly isElsewhere: boolean;
  /** Whether its rule is left out, so that only the hosts are known. */
  readonly lacksRule: boolean;
  /** Why it may not reach its service. */
  readonly refusal: string | undefined;
}

export interface ConfinedTags {
  readonly routers: readonly Router[];
  /** With those that Traefik would add by itself. */
  readonly definitions: readonly Definition[];
  /** The service to which the domains of an app lead; `undefined` if they are closed. */
  readonly appService: Reference | undefined;
  /** What is changed or ignored. Refusals are with the routers and definitions. */
  readonly notes: readonly string[];
}

interface TaggedService {
  readonly name: string;
  readonly tags: readonly string[];
  /** Whether it is the web process of an app, whose routes the ingress makes. */
  readonly isApp: boolean;
}

/** The label of an app in its private address. */
export const privateNameOf = (name: string): string => name.replaceAll(/[^\w-]/g, '_').toLowerCase();

export function confineTags({ name, tags, isApp }: TaggedService, scope: TagScope): ConfinedTags {
  const notes: string[] = [];
  const note = (text: string): void => void notes.push(text);
  const own = enablesTraefik(tags) ? tags.filter((tag) => !isApp || !isRouteTag(tag)) : [];
  const { blocks, isCanary, doubt } = readBlocks(own, note);
  const named = (protocol: Protocol, kind: string): readonly Block[] =>
    blocks.filter((block) => block.protocol === protocol && block.kind === kind);
  // Traefik replaces the separators in the name of a default service. That of an app must not join another's by this.
  const plain = name
    .split(/[^\p{L}\p{N}]+/u)
    .filter(Boolean)
    .join('-');
  const defaultName = isApp ? (plain === name ? name : `app ${name}`) : isCanary ? `${plain} canary` : plain;
  const hasTcp = named('tcp', 'routers').length + named('tcp', 'services').length > 0;
  const hasHttp = isApp || !hasTcp || blocks.some(({ protocol }) => protocol === 'http');
  const addDefault = (protocol: Protocol, kind: Block['kind']): void => {
    if (named(protocol, kind).length === 0) blocks.push({ protocol, kind, name: defaultName, tags: new Map() });
  };
  if (hasTcp) addDefault('tcp', 'services');
  if (hasHttp) addDefault('http', 'services');
  if (hasHttp && !isApp && !isCanary && named('http', 'services').length === 1) addDefault('http', 'routers');
  const definitions = blocks
    .filter(({ kind }) => kind !== 'routers')
    .map((block) => readDefinition(block, scope, note));
  const servicesOf = (protocol: Protocol): readonly Definition[] =>
    definitions.filter((each) => each.protocol === protocol && each.kind === 'services');
  const services = { http: servicesOf('http'), tcp: servicesOf('tcp') };
  const guards = findGuards(named('http', 'middlewares'));
  const routers = blocks.flatMap((block) =>
    block.kind === 'routers'
      ? (readRouter(block, scope, { services: services[block.protocol], host: plain, guards, doubt, note }) ?? [])
      : [],
  );
  const [service] = services.http;
  if (!isApp || service === undefined) return { routers, definitions, appService: undefined, notes };
  const forged = tags.find((tag) => isRouteTag(tag) && !GENERATED.test(tag))?.split('=', 1)[0];
  const closure = forged === undefined ? undefined : `the tag ${forged} changes a name that begins with steppe_`;
  if (closure !== undefined) note(`the app answers 503, because ${closure}`);
  // A forwardauth to the private address uses the service, which shows a loop.
  const app = referenceTo({ protocol: 'http', kind: 'apps', name: privateNameOf(name) }, scope);
  const address = { ...service, ...app, kind: 'apps', fields: new Map(), uses: [service], refusal: undefined } as const;
  return {
    routers,
    definitions: [...definitions, address],
    appService: closure === undefined ? service : undefined,
    notes,
  };
}

/** For each middleware, whether it may refuse visitors. A chain may, unless all its members are here and are harmless by themselves. */
function findGuards(middlewares: readonly Block[]): ReadonlyMap<string, boolean> {
  const direct = new Map(
    middlewares.map(({ name, tags }) => [name, [...tags.keys()].some((field) => GUARDING.test(field))]),
  );
  const guards = ({ name, tags }: Block): boolean => {
    const members = tags.size === 1 ? tags.get('chain.middlewares')?.value : undefined;
    if (members === undefined) return direct.get(name) !== false;
    return itemsOf(members).some((member) => direct.get(member.replace(/@nomad$/, '')) !== false);
  };
  return new Map(middlewares.map((each) => [each.name, guards(each)]));
}

/** Like Traefik, it ignores the case of keys and the spaces around keys and values, and takes the last of equal keys. */
function readBlocks(
  tags: readonly string[],
  note: (text: string) => void,
): { readonly blocks: Block[]; readonly isCanary: boolean; readonly doubt: string | undefined } {
  const blocks = new Map<string, Block>();
  let isCanary = false;
  let doubt: string | undefined;
  for (const tag of tags.filter((each) => /^\s*traefik\./i.test(each))) {
    const end = tag.indexOf('=');
    const [key, value] = [tag.slice(0, end < 0 ? undefined : end).trim(), tag.slice(end + 1).trim()];
    const match = end >= 0 && tag.startsWith('traefik.') ? KEY.exec(key) : null;
    const [, given = '', kinds = '', name = '', field = ''] = match ?? [];
    const kind = (['routers', 'services', 'middlewares'] as const).find((each) => each === kinds.toLowerCase());
    if (key === 'traefik.nomad.canary') isCanary = value.toLowerCase() === 'true';
    else if (kind !== undefined) {
      const protocol = given.toLowerCase() === 'tcp' ? 'tcp' : 'http';
      const id = `${protocol}.${kind}.${name.toLowerCase()}`;
      const block = blocks.get(id) ?? { protocol, kind, name, tags: new Map() };
      const earlier = block.tags.get(field.toLowerCase());
      if (earlier !== undefined && earlier.value !== value) note(`only the last value of the tag ${key} has an effect`);
      blocks.set(id, block);
      block.tags.set(field.toLowerCase(), { key, field, value });
    } else if (key.toLowerCase() !== 'traefik.enable') {
      note(`the tag ${key} has no effect`);
      if (/\.middlewares?(?:\[\d+\])?$/i.test(key)) doubt ??= `the tag ${key} is malformed`;
    }
  }
  return { blocks: [...blocks.values()], isCanary, doubt };
}

interface RouterContext {
  /** Those of the same protocol in the same tags. */
  readonly services: readonly Reference[];
  /** That of the default rule. */
  readonly host: string;
  /** For each HTTP middleware in the same tags, whether it may refuse visitors. */
  readonly guards: ReadonlyMap<string, boolean>;
  /** A tag that may be meant to restrict this router. */
  readonly doubt: string | undefined;
  readonly note: (text: string) => void;
}

function readRouter(block: Block, scope: TagScope, context: RouterContext): Router | undefined {
  const { protocol, tags } = block;
  const { services, host, note } = context;
  const { id, label } = referenceTo(block, scope);
  const get = (field: string): string | undefined => tags.get(field)?.value || undefined;
  const ignore = (reason: string): undefined => {
    note(`${label} has no effect, because ${reason}`);
  };
  const entryPoints = itemsOf(get('entrypoints') ?? 'websecure');
  const isElsewhere = !entryPoints.includes('websecure');
  // On plain HTTP, a middleware from elsewhere is nearly always the redirect to HTTPS.
  const isPlain = entryPoints.every((each) => each === 'web' || each === 'http');
  const mayGuard = itemsOf(get('middlewares') ?? '').some(
    (name) => name !== '' && (context.guards.get(name.replace(/@nomad$/, '')) ?? !isPlain),
  );
  if (isElsewhere && (protocol === 'tcp' || !mayGuard)) return ignore(ELSEWHERE);
  let { doubt } = context;
  for (const [field, { key, value }] of tags) {
    if (ROUTER_FIELD.test(field)) continue;
    if (RESTRICTING_FIELD.test(field) && value !== 'websecure') doubt ??= `the tag ${key} is unknown`;
    else note(`the tag ${key} has no effect`);
  }
  if ((get('tls.options') ?? 'default') !== 'default') doubt ??= 'its TLS options do not exist';

  const text = get('rule') ?? (protocol === 'http' ? `Host(\`${host}\`)` : '');
  const syntax = get('rulesyntax') === 'v2' ? 'v2' : 'v3';
  const { problem, ...parsed } = parseRule(text, { protocol, syntax, isUntrusted: !isTrusted(scope) });
  const mentioned = hostsInTags([`traefik.rule=${text}`]);
  const rule =
    problem !== undefined && parsed.hosts === 'any' && mentioned.length > 0 ? { ...parsed, hosts: mentioned } : parsed;
  const hasTls =
    get('tls')?.toLowerCase() === 'true' || (!get('tls') && [...tags.keys()].some((field) => /^tls\b/.test(field)));
  if (protocol === 'tcp' && !isTrusted(scope) && (rule.hosts === 'any' || !hasTls))
    return ignore(problem ?? `a TCP router without TLS, or without the names of its hosts, ${needsTrust('all')}`);

  const [only] = services.length === 1 ? services : [];
  const service =
    get('service') === undefined
      ? only && { value: qualifiedNameOf(only), uses: [only], objection: undefined }
      : readReferences(protocol, 'service', get('service') ?? '', scope);
  const middlewares = readReferences(protocol, 'middlewares', get('middlewares') ?? '', scope);
  const objection = service?.objection ?? middlewares?.objection;
  const priority = /^[+-]?\d{1,19}$/.test(get('priority') ?? '0') ? BigInt(get('priority') ?? 0) : undefined;
  const isCatchAll = protocol === 'tcp' && /^hostsni\(.\*.\)$/i.test(text);
  const listed = [...tags].flatMap(([field, { value }]) => (field.startsWith('tls.domains') ? itemsOf(value) : []));
  const wanted = [...listed, ...(rule.hosts === 'any' ? [] : rule.hosts)].map(
    (each) => `traefik.rule=Host(\`${each}\`)`,
  );
  const needsCertificate = !isElsewhere && (protocol === 'http' || tags.has('tls.certresolver'));
  return {
    protocol,
    label,
    id,
    rule,
    syntax,
    // The default priority is the length of the rule.
    priority: priority || BigInt(isCatchAll ? -1 : text.length),
    fields: {
      service: service?.value ?? '',
      ...(middlewares?.value && { middlewares: middlewares.value }),
      ...(protocol === 'tcp' &&
        hasTls && { 'tls.passthrough': `${/^(?:1|t|true)$/i.test(get('tls.passthrough') ?? '')}` }),
    },
    uses: [...(service?.uses ?? []), ...(middlewares?.uses ?? [])],
    certified: needsCertificate
      ? [...new Set([...mentioned, ...hostsInTags(wanted)])].filter((each) => /\.[a-z][^.]*$/.test(each))
      : [],
    mayRestrict: doubt !== undefined,
    isElsewhere,
    lacksRule: problem !== undefined,
    refusal:
      (isElsewhere ? `${ELSEWHERE}, and its rule answers 503 there` : undefined) ??
      problem ??
      doubt ??
      (objection && `it ${objection.reason}`) ??
      (priority === undefined ? 'its priority is no integer' : undefined) ??
      (service === undefined ? 'its tags define several services, and it names none' : undefined),
  };
}
