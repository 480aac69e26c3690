// The tags of jobs are untrusted. This module decides what Traefik gets of them. The controller applies the result, and
// the servers use it to warn the submitter of a job.
import { enablesTraefik, isRouteTag } from '@steppe/domain/internal';
import { blocksOfKind, readBlocks, type Block, type BlockKind, type ParsedTags } from './blocks.js';
import { readDefinition, type Definition } from './definition.js';
import { itemsOf } from './option-checks.js';
import { referenceTo, type Reference } from './references.js';
import { readRouter, type Router } from './router.js';
import type { Protocol } from './rule.js';
import type { Note, TagScope } from './scope.js';

/** The types of middlewares that exist to refuse visitors, or that can hide one that does. */
const GUARD_FIELD = /^(?:(?:basic|digest|forward)auth|ip(?:allow|white)list|chain|plugin)\./;
/** The forms of the tags that `steppe deploy` writes under names that begin with `steppe_`. */
const GENERATED_TAG =
  /^traefik\.http\.(?:services\.|routers\.[^.]+\.(?:rule=|service=|middlewares=steppe_[^,]*$)|middlewares\.[^.]+\.retry\.)/;

export interface ConfinedTags {
  readonly routers: readonly Router[];
  /** The services and middlewares, including the default service that Traefik would add. */
  readonly definitions: readonly Definition[];
  /** The service to which the domains of an app lead; `undefined` if they answer 503, or if this is not an app. */
  readonly appService: Reference | undefined;
  /** Sentences about tags that are changed or ignored. Routers and definitions carry their own refusals. */
  readonly notes: readonly string[];
}

interface TaggedService {
  readonly name: string;
  readonly tags: readonly string[];
  /** Whether it is the web process of an app. The ingress creates the routers of an app itself. */
  readonly isApp: boolean;
}

/** The DNS label of an app in its private address. */
export const privateNameOf = (name: string): string => name.replaceAll(/[^\w-]/g, '_').toLowerCase();

export function confineTags(service: TaggedService, scope: TagScope): ConfinedTags {
  const { name, tags, isApp } = service;
  const notes: string[] = [];
  const note: Note = (text) => void notes.push(text);
  const userTags = enablesTraefik(tags) ? tags.filter((tag) => !isApp || !isRouteTag(tag)) : [];
  const parsed = readBlocks(userTags, note);
  const blocks = withDefaultBlocks(parsed, service);

  const definitions = blocks
    .filter(({ kind }) => kind !== 'routers')
    .map((block) => readDefinition(block, scope, note));
  const servicesOf = (protocol: Protocol): readonly Definition[] =>
    definitions.filter((each) => each.protocol === protocol && each.kind === 'services');
  const services = { http: servicesOf('http'), tcp: servicesOf('tcp') };

  const guards = findGuards(blocksOfKind(blocks, 'http', 'middlewares'));
  const context = { scope, defaultHost: normalizeName(name), guards, lostRestriction: parsed.lostRestriction, note };
  const routers = blocks
    .filter(({ kind }) => kind === 'routers')
    .flatMap((block) => readRouter(block, { ...context, services: services[block.protocol] }) ?? []);

  const [appService] = services.http;
  if (!isApp || appService === undefined) return { routers, definitions, appService: undefined, notes };
  // The ingress ignores the generated tags, so a restriction that a user has added to them would be lost.
  const altered = tags.find((tag) => isRouteTag(tag) && !GENERATED_TAG.test(tag))?.split('=', 1)[0];
  if (altered !== undefined)
    note(`the app answers 503, because the tag ${altered} changes a name that begins with steppe_`);
  return {
    routers,
    definitions: [...definitions, privateAddressOf(name, appService, scope)],
    appService: altered === undefined ? appService : undefined,
    notes,
  };
}

/** Replaces the separators in a name with hyphens, as Traefik does for default services and rules. */
const normalizeName = (name: string): string =>
  name
    .split(/[^\p{L}\p{N}]+/u)
    .filter(Boolean)
    .join('-');

function defaultNameOf({ name, isApp }: TaggedService, isCanary: boolean): string {
  const normalized = normalizeName(name);
  // The app `a_b` must not share its load balancer with the app `a-b`.
  if (isApp) return normalized === name ? name : `app ${name}`;
  return isCanary ? `${normalized} canary` : normalized;
}

/** Adds the services and the router that Traefik creates when the tags define none. */
function withDefaultBlocks({ blocks, isCanary }: ParsedTags, service: TaggedService): readonly Block[] {
  const all = [...blocks];
  const name = defaultNameOf(service, isCanary);
  const addDefault = (protocol: Protocol, kind: BlockKind): void => {
    if (blocksOfKind(all, protocol, kind).length === 0) all.push({ protocol, kind, name, tags: new Map() });
  };
  const hasTcp = blocks.some(({ protocol, kind }) => protocol === 'tcp' && kind !== 'middlewares');
  if (hasTcp) addDefault('tcp', 'services');
  if (service.isApp || !hasTcp || blocks.some(({ protocol }) => protocol === 'http')) {
    addDefault('http', 'services');
    const hasOneService = blocksOfKind(all, 'http', 'services').length === 1;
    if (hasOneService && !service.isApp && !isCanary) addDefault('http', 'routers');
  }
  return all;
}

/**
 * Tells for each middleware whether it may refuse visitors. A chain may, unless all of its members are defined in the same
 * tags and are harmless themselves.
 */
function findGuards(middlewares: readonly Block[]): ReadonlyMap<string, boolean> {
  const hasGuardField = new Map(
    middlewares.map(({ name, tags }) => [name, [...tags.keys()].some((field) => GUARD_FIELD.test(field))]),
  );
  const isGuard = ({ name, tags }: Block): boolean => {
    const members = tags.size === 1 ? tags.get('chain.middlewares')?.value : undefined;
    if (members === undefined) return hasGuardField.get(name) !== false;
    return itemsOf(members).some((member) => hasGuardField.get(member.replace(/@nomad$/, '')) !== false);
  };
  return new Map(middlewares.map((each) => [each.name, isGuard(each)]));
}

/** An app's private address as a node of the definition graph, so that a `forwardauth` that leads back to it is a loop. */
const privateAddressOf = (app: string, service: Definition, scope: TagScope): Definition => ({
  ...service,
  ...referenceTo({ protocol: 'http', kind: 'apps', name: privateNameOf(app) }, scope),
  kind: 'apps',
  fields: new Map(),
  uses: [service],
  refusal: undefined,
});
