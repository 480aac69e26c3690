import { compileFilter } from '@steppe/state';
import { parseFilter, type FilterNode } from '@steppe/state/internal';
import { errorMessage, patternOrProblem, SteppeError } from '@steppe/values';
import { regionError } from '../errors.js';
import type { MappedClaims } from './mapped-claims.js';

/**
 * `undefined` is the result of a test that cannot be applied, such as one of an unmapped name. It stays undefined under
 * `not`, so that a mistake in a selector never makes it match.
 */
type Verdict = boolean | undefined;
type Test = Exclude<FilterNode, { readonly kind: 'and' | 'or' | 'not' | 'any' | 'all' }>;
type Quantifier = Extract<FilterNode, { readonly kind: 'any' | 'all' }>;
/** The values of the variables of `any` and `all`. */
type Items = ReadonlyMap<string, string>;
/** What a name refers to. `found` is undefined for a mapped claim that is absent. */
type Operand =
  | { readonly kind: 'text'; readonly found: string | undefined }
  | { readonly kind: 'list'; readonly found: readonly string[] | undefined };

/** Limits the tests of one login, together with the characters of the selectors and of the claims that they search. */
const MAX_STEPS = 3_000_000;

/** Evaluates selectors against the claims of one login, at a bounded total cost. */
export class SelectorMatcher {
  readonly #claims: MappedClaims;
  readonly #sets = new Map<readonly string[], ReadonlySet<string>>();
  readonly #soundness = new Map<Quantifier, boolean>();
  #stepsLeft = MAX_STEPS;

  constructor(claims: MappedClaims) {
    this.#claims = claims;
  }

  /** @throws ACL_BINDING_FAILED if the claims are too large for the selectors; FILTER_INVALID */
  matches(selector: string): boolean {
    this.#spend(selector.length);
    return selector === '' || this.#verdict(parseFilter(selector), new Map()) === true;
  }

  #verdict(node: FilterNode, items: Items): Verdict {
    this.#spend(1);
    switch (node.kind) {
      case 'and':
      case 'or':
        return decide(node.kind === 'or', [node.left, node.right], (side) => this.#verdict(side, items));
      case 'not': {
        const verdict = this.#verdict(node.node, items);
        return verdict === undefined ? undefined : !verdict;
      }
      case 'any':
      case 'all':
        return this.#quantify(node, items);
      default:
        return this.#test(node, items);
    }
  }

  #quantify(node: Quantifier, items: Items): Verdict {
    const operand = operandOf(node.selector, this.#claims, items);
    if (operand?.kind !== 'list') return undefined;
    const { found = [] } = operand;
    // Without items the body is not evaluated, and a mistake in it would go unnoticed.
    if (found.length === 0 && !this.#isSound(node, items)) return undefined;
    return decide(node.kind === 'any', found.entries(), ([index, item]) =>
      this.#verdict(node.body, withItem(items, node, index, item)),
    );
  }

  #test(node: Test, items: Items): Verdict {
    const operand = operandOf(node.selector, this.#claims, items);
    if (operand === undefined || !appliesTo(node, operand)) return undefined;
    const { found } = operand;
    if (!('value' in node)) return found === undefined || (node.kind === 'empty' && found.length === 0);
    if (found === undefined) return false;
    const { text } = node.value;
    if (typeof found !== 'string') return this.#ensureSet(found).has(text);
    if (node.kind === 'equal') return found === text;
    this.#spend(found.length);
    if (node.kind === 'in') return found.includes(text);
    const pattern = patternOrProblem(text);
    return typeof pattern === 'string' ? undefined : pattern.test(found);
  }

  #isSound(node: Quantifier, items: Items): boolean {
    const isSound = this.#soundness.get(node) ?? mistakesIn(node, this.#claims, items).length === 0;
    this.#soundness.set(node, isSound);
    return isSound;
  }

  #ensureSet(list: readonly string[]): ReadonlySet<string> {
    const set = this.#sets.get(list) ?? new Set(list);
    this.#sets.set(list, set);
    return set;
  }

  #spend(steps: number): void {
    if ((this.#stepsLeft -= steps) >= 0) return;
    throw regionError('ACL_BINDING_FAILED', 'the selectors of the binding rules need too much work for these claims');
  }
}

/** `or` and `any` if `decisive` is true, otherwise `and` and `all`. */
function decide<T>(decisive: boolean, parts: Iterable<T>, verdictOf: (part: T) => Verdict): Verdict {
  let result: Verdict = !decisive;
  for (const part of parts) {
    const verdict = verdictOf(part);
    if (verdict === decisive) return decisive;
    if (verdict === undefined) result = undefined;
  }
  return result;
}

function withItem(items: Items, { names: [first, second] }: Quantifier, index: number, item: string): Items {
  const inside = new Map(items);
  return second === undefined ? inside.set(first, item) : inside.set(first, `${index}`).set(second, item);
}

/** `undefined` for a name that is not mapped. */
function operandOf(path: readonly string[], { value, list }: MappedClaims, items: Items): Operand | undefined {
  const [first = '', name = '', index = ''] = path;
  if (items.has(first)) return path.length === 1 ? { kind: 'text', found: items.get(first) } : undefined;
  if (first === 'value' && path.length === 2 && value.has(name)) return { kind: 'text', found: value.get(name) };
  if (first !== 'list' || !list.has(name)) return undefined;
  if (path.length === 2) return { kind: 'list', found: list.get(name) };
  return path.length === 3 && /^\d+$/.test(index)
    ? { kind: 'text', found: list.get(name)?.[Number(index)] }
    : undefined;
}

const appliesTo = ({ kind }: Test, operand: Operand): boolean =>
  operand.kind === 'text' || (kind !== 'equal' && kind !== 'matches');

/** Describes the tests of a selector that can never be applied. */
function mistakesIn(node: FilterNode, claims: MappedClaims, items: Items): readonly string[] {
  if ('left' in node) return [node.left, node.right].flatMap((side) => mistakesIn(side, claims, items));
  if ('node' in node) return mistakesIn(node.node, claims, items);
  const name = node.selector.join('.');
  const operand = operandOf(node.selector, claims, items);
  if (operand === undefined) return [`${name} is not mapped by the auth method`];
  if (!('body' in node)) return appliesTo(node, operand) ? [] : [`${name} is a list, which needs "in" or "any"`];
  return operand.kind === 'list' ? mistakesIn(node.body, claims, withItem(items, node, 0, '')) : [`${name} is no list`];
}

/** The tests of a valid selector that cannot be applied with these mappings. */
export const selectorMistakes = (selector: string, claims: MappedClaims): readonly string[] =>
  selector === '' ? [] : [...new Set(mistakesIn(parseFilter(selector), claims, new Map()))];

/** The syntax error of a selector, as `LINE:COLUMN (OFFSET): …`. */
export function selectorProblem(selector: string): string | undefined {
  try {
    if (selector !== '') compileFilter(selector);
    return undefined;
  } catch (error) {
    const offset: unknown = error instanceof SteppeError ? Reflect.get(error.detail, 'position') : 0;
    return errorMessage(error).replace(/^invalid filter at (\d+:\d+)/, `$1 (${String(offset)})`);
  }
}
