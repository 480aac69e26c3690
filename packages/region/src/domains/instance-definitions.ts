// Finds the routers and middlewares in the tags of an instance, in just enough detail to tell what they protect.
import { isRouteTag } from '@steppe/domain/internal';
import { definitionInTag, hostsInRule } from '#ingress';
import type { RoutedInstance } from './route-demands.js';

export type Hosts = readonly string[] | 'any';

/** A router or a middleware. */
export interface TagDefinition {
  /** The name in lower case, such as `http.routers.web`. */
  readonly name: string;
  readonly protocol: string;
  readonly isRouter: boolean;
  /** The tags that a stand-in needs: all of a middleware, and those of a router that decide what it matches. */
  readonly tags: readonly string[];
  /** The hosts that a router matches. */
  readonly hosts: Hosts;
  /** Whether it is a router that has middlewares, or that blocks requests. */
  readonly isGuard: boolean;
  /** The names of the middlewares that it uses. */
  readonly uses: readonly string[];
}

type Fields = Map<string, { readonly tag: string; readonly value: string }>;

const MATCHING_FIELDS: ReadonlySet<string> = new Set(['rule', 'rulesyntax', 'priority', 'entrypoints']);

const cache = new WeakMap<RoutedInstance, readonly TagDefinition[]>();

export function definitionsOf(instance: RoutedInstance): readonly TagDefinition[] {
  const cached = cache.get(instance);
  if (cached !== undefined) return cached;
  const fieldsByName = new Map<string, Fields>();
  for (const tag of instance.tags.filter((each) => !instance.isApp || !isRouteTag(each))) {
    const parsed = definitionInTag(tag);
    if (parsed === undefined || /^\w+\.services\./.test(parsed.name)) continue;
    const fields: Fields = fieldsByName.get(parsed.name) ?? new Map();
    fieldsByName.set(parsed.name, fields.set(parsed.field, { tag, value: parsed.value }));
  }
  const definitions = Array.from(fieldsByName, ([name, fields]) => definitionOf(name, fields));
  cache.set(instance, definitions);
  return definitions;
}

function definitionOf(name: string, fields: Fields): TagDefinition {
  const [protocol = '', kind] = name.split('.');
  const isRouter = kind === 'routers';
  const rule = isRouter ? fields.get('rule')?.value : undefined;
  const middlewares = fields.get(isRouter ? 'middlewares' : 'chain.middlewares')?.value.split(',') ?? [];
  const isBlocking = fields.get('service')?.value === 'noop@internal';
  return {
    name,
    protocol,
    isRouter,
    tags: [...fields].filter(([field]) => !isRouter || MATCHING_FIELDS.has(field)).map(([, { tag }]) => tag),
    hosts: rule === undefined ? [] : hostsMatchedBy(rule),
    isGuard: rule !== undefined && (middlewares.length > 0 || isBlocking),
    uses: middlewares.map((each) => `${protocol}.middlewares.${each.trim().toLowerCase().split('@', 1)[0]}`),
  };
}

/** A rule counts as matching any host unless it clearly does not, because that errs on the side of closing too much. */
function hostsMatchedBy(rule: string): Hosts {
  const alternatives = rule.split('||').map(hostsInRule);
  const isConfined = !rule.includes('!') && alternatives.every((hosts) => hosts.length > 0);
  return isConfined && !alternatives.flat().some((host) => host.includes('*')) ? alternatives.flat() : 'any';
}
