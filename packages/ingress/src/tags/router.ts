// Turns the tags of a router into a router that the ingress can rank, or finds the reason to refuse it.
import { hostsInTags } from '@steppe/domain/internal';
import { hostRule } from './app-tags.js';
import type { Block } from './blocks.js';
import { itemsOf } from './option-checks.js';
import { qualifiedNameOf, referenceTo, resolveNames, type Reference, type ResolvedNames } from './references.js';
import { parseRule, type Protocol, type Rule, type RuleSyntax } from './rule.js';
import { isTrusted, needsTrust, type Note, type TagScope } from './scope.js';

const KNOWN_FIELD =
  /^(?:rule|rulesyntax|priority|middlewares|service|entrypoints|tls(?:\.(?:passthrough|options|certresolver|domains\[\d+\]\.(?:main|sans)))?)$/;
/** An unknown field that begins like this is probably a misspelled attempt to restrict access. */
const RESTRICTING_FIELD = /^(?:middleware|parentref|entrypoint|rule|tls\.option)/;
const OTHER_ENTRY_POINT = 'it is not for the entry point websecure';

export interface Router extends Reference {
  readonly protocol: Protocol;
  readonly rule: Rule;
  readonly syntax: RuleSyntax;
  readonly priority: bigint;
  /** The fields `service`, `middlewares` and `tls.passthrough`, with qualified names. */
  readonly fields: Readonly<Record<string, string>>;
  readonly uses: readonly Reference[];
  /** The hosts that need a certificate. */
  readonly certifiedHosts: readonly string[];
  /** Whether an option that may restrict access was left out. */
  readonly mayRestrict: boolean;
  /** Whether it is for another entry point. It then only keeps broader routers from the requests that it may protect. */
  readonly isForOtherEntryPoint: boolean;
  /** Whether its rule was refused, so that only its hosts are known. */
  readonly lacksRule: boolean;
  /** Why it may not pass requests to its service; `undefined` if it may. */
  readonly refusal: string | undefined;
}

/** What a router needs to know about the other tags of its service. */
export interface RouterContext {
  readonly scope: TagScope;
  /** The services that have the router's protocol. */
  readonly services: readonly Reference[];
  /** The host of a router that has no rule. */
  readonly defaultHost: string;
  /** Whether each HTTP middleware may refuse visitors, by its name. */
  readonly guards: ReadonlyMap<string, boolean>;
  /** Names a malformed tag that may be meant to restrict this router. */
  readonly lostRestriction: string | undefined;
  readonly note: Note;
}

interface RouterRule {
  readonly text: string;
  readonly syntax: RuleSyntax;
  readonly rule: Rule;
  readonly problem: string | undefined;
}

/** @returns `undefined` if the router can be ignored without opening any route */
export function readRouter(block: Block, context: RouterContext): Router | undefined {
  const { protocol } = block;
  const { scope, note } = context;
  const { id, label } = referenceTo(block, scope);
  const isForOtherEntryPoint = !entryPointsOf(block).includes('websecure');
  if (isForOtherEntryPoint && (protocol === 'tcp' || !mayGuard(block, context))) {
    note(`${label} has no effect, because ${OTHER_ENTRY_POINT}`);
    return undefined;
  }
  const lostRestriction = findLostRestriction(block, context);
  const { text, syntax, rule, problem } = readRule(block, context);
  if (protocol === 'tcp' && !isTrusted(scope) && (rule.hosts === 'any' || !hasTls(block))) {
    const reason = problem ?? `a TCP router without TLS, or without the names of its hosts, ${needsTrust('all')}`;
    note(`${label} has no effect, because ${reason}`);
    return undefined;
  }

  const service = resolveService(block, context);
  const middlewares = resolveNames(protocol, 'middlewares', valueOf(block, 'middlewares') ?? '', scope);
  const violation = service?.violation ?? middlewares?.violation;
  const priority = readPriority(block);
  const refusals = [
    isForOtherEntryPoint ? `${OTHER_ENTRY_POINT}, and its rule answers 503 there` : undefined,
    problem,
    lostRestriction,
    violation && `it ${violation.reason}`,
    priority === undefined ? 'its priority is no integer' : undefined,
    service === undefined ? 'its tags define several services, and it names none' : undefined,
  ];
  const needsCertificate = !isForOtherEntryPoint && (protocol === 'http' || block.tags.has('tls.certresolver'));
  return {
    id,
    label,
    protocol,
    rule,
    syntax,
    priority: priority || defaultPriority(protocol, text),
    fields: {
      service: service?.value ?? '',
      ...(middlewares?.value && { middlewares: middlewares.value }),
      ...(protocol === 'tcp' && hasTls(block) && { 'tls.passthrough': `${isPassthrough(block)}` }),
    },
    uses: [...(service?.uses ?? []), ...(middlewares?.uses ?? [])],
    certifiedHosts: needsCertificate ? hostsToCertify(block, text, rule) : [],
    mayRestrict: lostRestriction !== undefined,
    isForOtherEntryPoint,
    lacksRule: problem !== undefined,
    refusal: refusals.find((each) => each !== undefined),
  };
}

/** Traefik treats an empty value like a missing tag. */
const valueOf = ({ tags }: Block, field: string): string | undefined => tags.get(field)?.value || undefined;

const entryPointsOf = (block: Block): readonly string[] => itemsOf(valueOf(block, 'entrypoints') ?? 'websecure');

/** Whether one of a router's middlewares may refuse visitors. */
function mayGuard(block: Block, { guards }: RouterContext): boolean {
  // On plain HTTP, a middleware that is defined elsewhere is nearly always the redirect to HTTPS.
  const isPlainHttp = entryPointsOf(block).every((each) => each === 'web' || each === 'http');
  return itemsOf(valueOf(block, 'middlewares') ?? '').some(
    (name) => name !== '' && (guards.get(name.replace(/@nomad$/, '')) ?? !isPlainHttp),
  );
}

/** Names the first tag that Traefik will not get although it may restrict access. Other unknown tags are only noted. */
function findLostRestriction(block: Block, context: RouterContext): string | undefined {
  let lost = context.lostRestriction;
  for (const [field, { key, value }] of block.tags) {
    if (KNOWN_FIELD.test(field)) continue;
    if (RESTRICTING_FIELD.test(field) && value !== 'websecure') lost ??= `the tag ${key} is unknown`;
    else context.note(`the tag ${key} has no effect`);
  }
  if ((valueOf(block, 'tls.options') ?? 'default') !== 'default') lost ??= 'its TLS options do not exist';
  return lost;
}

function readRule(block: Block, { scope, defaultHost }: RouterContext): RouterRule {
  const { protocol } = block;
  const text = valueOf(block, 'rule') ?? (protocol === 'http' ? hostRule(defaultHost) : '');
  const syntax = valueOf(block, 'rulesyntax') === 'v2' ? 'v2' : 'v3';
  const { problem, ...rule } = parseRule(text, { protocol, syntax, isUntrusted: !isTrusted(scope) });
  // A refused rule closes only the hosts that it mentions, if it mentions any.
  const mentioned = problem !== undefined && rule.hosts === 'any' ? hostsMentionedIn([text]) : [];
  return { text, syntax, problem, rule: mentioned.length > 0 ? { ...rule, hosts: mentioned } : rule };
}

const hostsMentionedIn = (rules: readonly string[]): readonly string[] =>
  hostsInTags(rules.map((rule) => `traefik.rule=${rule}`));

/** Any field below `tls` turns TLS on, unless the field `tls` itself says otherwise. */
function hasTls(block: Block): boolean {
  const flag = valueOf(block, 'tls');
  if (flag !== undefined) return flag.toLowerCase() === 'true';
  return [...block.tags.keys()].some((field) => /^tls\b/.test(field));
}

const isPassthrough = (block: Block): boolean => /^(?:1|t|true)$/i.test(valueOf(block, 'tls.passthrough') ?? '');

/** A router that names no service uses the only one in its tags. If there are several, the result is `undefined`. */
function resolveService(block: Block, { scope, services }: RouterContext): ResolvedNames | undefined {
  const name = valueOf(block, 'service');
  if (name !== undefined) return resolveNames(block.protocol, 'service', name, scope);
  const only = services.length === 1 ? services[0] : undefined;
  return only && { value: qualifiedNameOf(only), uses: [only] };
}

/** @returns 0 if the router has no priority, and `undefined` if it is not an integer */
function readPriority(block: Block): bigint | undefined {
  const text = valueOf(block, 'priority') ?? '0';
  return /^[+-]?\d{1,19}$/.test(text) ? BigInt(text) : undefined;
}

/** As in Traefik, a longer rule comes first, and the TCP rule for all connections comes last. */
const defaultPriority = (protocol: Protocol, rule: string): bigint =>
  BigInt(protocol === 'tcp' && /^hostsni\(.\*.\)$/i.test(rule) ? -1 : rule.length);

/** The hosts in a router's rule and in its `tls.domains`, without IP addresses and names that have a single label. */
function hostsToCertify({ tags }: Block, text: string, { hosts }: Rule): readonly string[] {
  const listed = [...tags].flatMap(([field, { value }]) => (field.startsWith('tls.domains') ? itemsOf(value) : []));
  const named = [...listed, ...(hosts === 'any' ? [] : hosts)];
  return hostsMentionedIn([text, ...named.map(hostRule)]).filter((host) => /\.[a-z][^.]*$/.test(host));
}
