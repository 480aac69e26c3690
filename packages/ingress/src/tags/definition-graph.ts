import type { Router } from './confine-tags.js';
import type { Definition, Reference } from './definition.js';
import { addLoads, excessOf, NO_LOAD, type Load } from './load.js';
import { itemsOf } from './options.js';

/** What holds for something together with all that it uses. */
interface Verdict {
  readonly load: Load;
  readonly mayRestrict: boolean;
  readonly isPrivate: boolean;
  /** The first cause for which it is left out. */
  readonly refusal: string | undefined;
}

type User = Pick<Definition, 'namespace' | 'uses' | 'load' | 'isUntrusted' | 'mayRestrict' | 'isPrivate' | 'refusal'>;
const HARMLESS: Verdict = { load: NO_LOAD, mayRestrict: false, isPrivate: false, refusal: undefined };
const refused = (refusal: string): Verdict => ({ ...HARMLESS, mayRestrict: true, refusal });

/** Follows the names among services and middlewares. A verdict depends only on what is used, and never on who uses it. */
export class DefinitionGraph {
  readonly #definitions = new Map<string, Definition>();
  readonly #verdicts = new Map<string, Verdict>();
  readonly #isComplete: boolean;

  /** @param isComplete - whether what is not among the definitions does not exist */
  constructor(definitions: Iterable<Definition>, isComplete: boolean) {
    this.#isComplete = isComplete;
    for (const each of definitions) this.#definitions.set(each.id, merged(this.#definitions.get(each.id), each));
    // Each is judged after all that it uses, so the members of a loop and their users remain.
    const users = new Map<string, Definition[]>(Array.from(this.#definitions.keys(), (id) => [id, []]));
    const awaited = new Map<Definition, number>();
    for (const each of this.#definitions.values())
      awaited.set(each, each.uses.filter(({ id }) => users.get(id)?.push(each)).length);
    const ready = [...awaited.keys()].filter((each) => awaited.get(each) === 0);
    for (const each of ready) {
      this.#verdicts.set(each.id, this.#judge(each, each.label));
      for (const user of users.get(each.id) ?? []) {
        awaited.set(user, (awaited.get(user) ?? 0) - 1);
        if (awaited.get(user) === 0) ready.push(user);
      }
    }
  }

  get(id: string): Definition | undefined {
    return this.#definitions.get(id);
  }

  verdictOf({ id, label }: Reference): Verdict {
    if (this.#definitions.has(id)) return this.#verdicts.get(id) ?? refused(`${label} leads into a loop`);
    if (!this.#isComplete) return HARMLESS;
    return { ...refused(`${label} does not exist`), mayRestrict: !id.includes('.services.') };
  }

  verdictOfRouter(
    { uses, mayRestrict, refusal }: Router,
    { namespace, isUntrusted }: Pick<Definition, 'namespace' | 'isUntrusted'>,
  ): Verdict {
    return this.#judge(
      { namespace, uses, load: NO_LOAD, isUntrusted, mayRestrict, isPrivate: false, refusal },
      undefined,
    );
  }

  #judge(user: User, label: string | undefined): Verdict {
    const own = (cause: string | undefined): string | undefined =>
      cause !== undefined && label !== undefined ? `${label} is left out: ${cause}` : cause;
    let { load, mayRestrict, isPrivate } = user;
    let refusal = own(user.refusal);
    for (const reference of user.uses) {
      const used = this.verdictOf(reference);
      const isForeign = (this.#definitions.get(reference.id)?.namespace ?? user.namespace) !== user.namespace;
      if (used.isPrivate && isForeign && user.isUntrusted)
        refusal ??= own(`${reference.label} sets request headers, which only its own namespace may see`);
      refusal ??= used.refusal;
      mayRestrict ||= used.mayRestrict;
      isPrivate ||= used.isPrivate;
      load = addLoads(load, used.load);
    }
    refusal ??= user.isUntrusted ? own(excessOf(load)) : undefined;
    return { load, mayRestrict, isPrivate, refusal };
  }
}

const meaningOf = ([field, value]: readonly [string, string]): string =>
  `${field}=${/^(?:true|false)$/i.test(value) ? value.toLowerCase() : itemsOf(value).join()}`;

/** Traefik drops a middleware with two definitions, but of two lists of a service's middlewares, it takes either. */
function merged(earlier: Definition | undefined, later: Definition): Definition {
  if (earlier === undefined) return later;
  if (later.kind === 'apps')
    return { ...later, uses: earlier.uses.concat(later.uses.filter(({ id }) => id !== earlier.uses[0]?.id)) };
  const textOf = ({ fields, kind }: Definition): string =>
    kind === 'services' ? (fields.get('middlewares') ?? '') : JSON.stringify(Array.from(fields, meaningOf).toSorted());
  if (earlier.refusal !== undefined) return earlier;
  if (later.refusal !== undefined || textOf(earlier) === textOf(later)) return later;
  return { ...later, mayRestrict: true, refusal: 'instances define it differently' };
}
