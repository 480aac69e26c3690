import type { Definition } from './definition.js';
import { addLoads, excessOf, NO_LOAD, type Load } from './load.js';
import { itemsOf } from './option-checks.js';
import type { Reference } from './references.js';
import type { Router } from './router.js';

/** The properties of a router or a definition, combined with those of everything that it uses. */
interface Verdict {
  readonly load: Load;
  readonly mayRestrict: boolean;
  readonly isPrivate: boolean;
  /** The first reason for which it is left out. */
  readonly refusal: string | undefined;
}

type Owner = Pick<Definition, 'namespace' | 'isUntrusted'>;
/** A router or a definition, with the verdict on its own tags. */
type GraphNode = Owner & Verdict & Pick<Definition, 'uses'>;

const HARMLESS: Verdict = { load: NO_LOAD, mayRestrict: false, isPrivate: false, refusal: undefined };

/**
 * Follows the references among services and middlewares. A verdict depends only on what a definition uses, and never on
 * who uses it, so one namespace cannot get the definitions of another refused.
 */
export class DefinitionGraph {
  readonly #definitions = new Map<string, Definition>();
  readonly #verdicts = new Map<string, Verdict>();
  readonly #isComplete: boolean;

  /** @param options - without `isComplete`, an unknown name is assumed to be a harmless definition of another job */
  constructor(definitions: Iterable<Definition>, { isComplete }: { readonly isComplete: boolean }) {
    this.#isComplete = isComplete;
    for (const each of definitions) this.#definitions.set(each.id, merge(this.#definitions.get(each.id), each));
    for (const each of sortTopologically(this.#definitions))
      this.#verdicts.set(
        each.id,
        this.#evaluate(each, (reason) => `${each.label} is left out: ${reason}`),
      );
  }

  get(id: string): Definition | undefined {
    return this.#definitions.get(id);
  }

  verdictOf({ id, label }: Reference): Verdict {
    if (this.#definitions.has(id))
      return this.#verdicts.get(id) ?? { ...HARMLESS, mayRestrict: true, refusal: `${label} leads into a loop` };
    if (!this.#isComplete) return HARMLESS;
    return { ...HARMLESS, mayRestrict: !id.includes('.services.'), refusal: `${label} does not exist` };
  }

  verdictOfRouter({ uses, mayRestrict, refusal }: Router, { namespace, isUntrusted }: Owner): Verdict {
    return this.#evaluate({ ...HARMLESS, namespace, isUntrusted, uses, mayRestrict, refusal }, (reason) => reason);
  }

  /** @param describe - words a refusal that is the node's own, and not inherited from something that it uses */
  #evaluate(node: GraphNode, describe: (reason: string) => string): Verdict {
    let { load, mayRestrict, isPrivate } = node;
    let refusal = node.refusal && describe(node.refusal);
    for (const reference of node.uses) {
      const used = this.verdictOf(reference);
      const isForeign = (this.#definitions.get(reference.id)?.namespace ?? node.namespace) !== node.namespace;
      if (used.isPrivate && isForeign && node.isUntrusted)
        refusal ??= describe(`${reference.label} sets request headers, which only its own namespace may see`);
      refusal ??= used.refusal;
      mayRestrict ||= used.mayRestrict;
      isPrivate ||= used.isPrivate;
      load = addLoads(load, used.load);
    }
    const excess = node.isUntrusted ? excessOf(load) : undefined;
    return { load, mayRestrict, isPrivate, refusal: refusal ?? (excess && describe(excess)) };
  }
}

/** Lists each definition after all that it uses (Kahn's algorithm). The members of a loop and their users are omitted. */
function sortTopologically(definitions: ReadonlyMap<string, Definition>): readonly Definition[] {
  const users = new Map<string, Definition[]>(Array.from(definitions.keys(), (id) => [id, []]));
  const unsortedUses = new Map<Definition, number>();
  for (const definition of definitions.values()) {
    const known = definition.uses.filter(({ id }) => definitions.has(id));
    for (const { id } of known) users.get(id)?.push(definition);
    unsortedUses.set(definition, known.length);
  }
  const sorted = [...definitions.values()].filter((each) => unsortedUses.get(each) === 0);
  // The loop also visits the definitions that it appends.
  for (const { id } of sorted) {
    for (const user of users.get(id) ?? []) {
      const left = (unsortedUses.get(user) ?? 0) - 1;
      unsortedUses.set(user, left);
      if (left === 0) sorted.push(user);
    }
  }
  return sorted;
}

/**
 * Combines what two instances define under one name, and refuses the definition if they disagree. Traefik would drop such
 * a middleware, but would pick either list of a service's middlewares, which could skip a restriction.
 */
function merge(earlier: Definition | undefined, later: Definition): Definition {
  if (earlier === undefined) return later;
  if (later.kind === 'apps')
    return { ...later, uses: earlier.uses.concat(later.uses.filter(({ id }) => id !== earlier.uses[0]?.id)) };
  if (earlier.refusal !== undefined) return earlier;
  if (later.refusal !== undefined || comparisonKeyOf(earlier) === comparisonKeyOf(later)) return later;
  return { ...later, mayRestrict: true, refusal: 'instances define it differently' };
}

const comparisonKeyOf = ({ fields, kind }: Definition): string =>
  kind === 'services'
    ? (fields.get('middlewares') ?? '')
    : JSON.stringify(Array.from(fields, ([field, value]) => `${field}=${normalizeValue(value)}`).toSorted());

const normalizeValue = (value: string): string =>
  /^(?:true|false)$/i.test(value) ? value.toLowerCase() : itemsOf(value).join();
