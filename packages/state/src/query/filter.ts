import { parseGoBool, patternOrProblem } from '@steppe/values';
import { isObject, patternSize } from '@steppe/values/internal';
import { checkPatterns, FilterBudget, notApplicable } from './filter-budget.js';
import { filterInvalid } from './filter-lexer.js';
import { parseFilter, type FilterNode, type FilterValue, type Selector } from './filter-parser.js';

/** A compiled filter expression. */
export interface Filter {
  /** Names of the fields that the expression refers to, excluding the variables that it binds. */
  readonly fields: ReadonlySet<string>;
  /**
   * Whether a row passes the filter. The row is plain data with the API's field names, as the API shows it.
   * @throws FILTER_NOT_APPLICABLE if the expression does not fit the row
   */
  matches(row: object): boolean;
}

/** What a selector can refer to. */
interface Scope {
  readonly row: object;
  /** Values of the variables that `any` and `all` bind, such as `item` in `any Tags as item { … }`. */
  readonly items: ReadonlyMap<string, unknown>;
}

type Test = (scope: Scope) => boolean;
/** Returns the value that a selector points to; `undefined` if the path does not exist within its field. */
type Lookup = (scope: Scope) => unknown;

/** Strings are compared and searched natively, at about this many characters in the time of one step. */
const CHARACTERS_PER_STEP = 16;
const NO_ITEMS: ReadonlyMap<string, unknown> = new Map();

/**
 * Compiles a filter in the language of hashicorp/go-bexpr: `==`, `!=`, `in`, `not in`, `contains`, `not contains`, `is
 * empty`, `is not empty`, `is nil`, `is not nil`, `matches`, `not matches`, with `and`, `or`, `not` and parentheses.
 * `any Tags as tag { … }` and `all Meta as key, value { … }` test the items of a list or map. A value is read as the
 * type it is compared with: a number, a boolean, or a string. A field that the row does not have is an error; a key
 * that is missing from a map within the row equals nothing, matches nothing, and is empty.
 * @throws FILTER_INVALID naming line and column
 */
export function compileFilter(expression: string): Filter {
  return prepareFilter(expression)();
}

/**
 * Checks the syntax and size of a filter, which is cheap.
 * @returns a function that compiles it
 * @throws FILTER_INVALID; that function does for an invalid regular expression
 */
export function prepareFilter(expression: string): () => Filter {
  const parsed = parseFilter(expression);
  checkPatterns(expression, parsed);
  return () => {
    const budget = new FilterBudget();
    const test = compile(parsed, { expression, budget });
    const matches = (row: object): boolean => {
      budget.beginRow();
      return test({ row, items: NO_ITEMS });
    };
    return { fields: new Set(fieldsIn(parsed)), matches };
  };
}

function fieldsIn(node: FilterNode): readonly string[] {
  switch (node.kind) {
    case 'and':
    case 'or':
      return [...fieldsIn(node.left), ...fieldsIn(node.right)];
    case 'not':
      return fieldsIn(node.node);
    case 'any':
    case 'all':
      return [...node.selector.slice(0, 1), ...fieldsIn(node.body)];
    default:
      return node.selector.slice(0, 1);
  }
}

interface Compilation {
  readonly expression: string;
  readonly budget: FilterBudget;
}

function compile(node: FilterNode, compilation: Compilation): Test {
  const { budget } = compilation;
  switch (node.kind) {
    case 'and':
    case 'or': {
      const left = compile(node.left, compilation);
      const right = compile(node.right, compilation);
      return node.kind === 'and' ? (scope) => left(scope) && right(scope) : (scope) => left(scope) || right(scope);
    }
    case 'not': {
      const inner = compile(node.node, compilation);
      return (scope) => !inner(scope);
    }
    case 'empty': {
      const lookup = meteredLookup(node.selector, budget, countKeys);
      return (scope) => isEmpty(lookup(scope), node.selector);
    }
    case 'nil': {
      const lookup = meteredLookup(node.selector, budget, () => 0);
      // Only a missing value is nil; a scalar, such as a string, never is.
      return (scope) => lookup(scope) === undefined;
    }
    case 'equal': {
      const lookup = meteredLookup(node.selector, budget, () => textSteps(node.value.text));
      return (scope) => {
        const found = lookup(scope);
        return found !== undefined && equals(found, node.value, node.selector);
      };
    }
    case 'in': {
      const lookup = meteredLookup(node.selector, budget, (found) =>
        Array.isArray(found) ? found.length * (1 + textSteps(node.value.text)) : textSteps(found),
      );
      return (scope) => {
        const found = lookup(scope);
        return found !== undefined && contains(found, node.value, node.selector);
      };
    }
    case 'matches':
      return compileMatches(node.selector, node.value, compilation);
    case 'any':
    case 'all':
      return compileItems(node, compilation);
  }
}

/** `any` is true as soon as the body is true for an item, and `all` is false as soon as it is false for one. */
function compileItems(node: Extract<FilterNode, { kind: 'any' | 'all' }>, compilation: Compilation): Test {
  const { budget } = compilation;
  const { kind, selector, names } = node;
  const lookup = meteredLookup(selector, budget, countKeys);
  const body = compile(node.body, compilation);
  const isAny = kind === 'any';
  return ({ row, items }) => {
    const found = lookup({ row, items });
    // A single name stands for the value of a list, but for the key of a map.
    const [keyName, valueName] = names.length === 2 || !Array.isArray(found) ? names : [undefined, ...names];
    budget.spend(selector, items.size);
    const inside = new Map(items);
    for (const [key, value] of entriesOf(found, selector)) {
      budget.spendItem(selector);
      if (keyName !== undefined) inside.set(keyName, key);
      if (valueName !== undefined) inside.set(valueName, value);
      if (body({ row, items: inside }) === isAny) return isAny;
    }
    return !isAny;
  };
}

function entriesOf(found: unknown, selector: Selector): Iterable<readonly [string | number, unknown]> {
  if (found === undefined) return [];
  if (Array.isArray(found)) return found.entries();
  if (typeof found === 'object' && found !== null) return Object.entries(found);
  throw notApplicable(selector, 'is not a list or a map');
}

function compileMatches(selector: Selector, value: FilterValue, { expression, budget }: Compilation): Test {
  const size = Math.max(1, patternSize(value.text));
  const lookup = meteredLookup(selector, budget, (found) =>
    typeof found === 'string' ? size * (found.length + 1) : 0,
  );
  const pattern = patternOrProblem(value.text);
  if (typeof pattern === 'string')
    throw filterInvalid(expression, value.position, `invalid regular expression: ${pattern}`);
  return (scope) => {
    const found = lookup(scope);
    if (found === undefined) return false;
    if (typeof found !== 'string') throw notApplicable(selector, 'is not a string, which `matches` requires');
    return pattern.test(found);
  };
}

/** @param steps - estimates the work that follows with the value, so that it is refused before it is done */
function meteredLookup(selector: Selector, budget: FilterBudget, steps: (found: unknown) => number): Lookup {
  const lookup = lookupOf(selector);
  return (scope) => {
    const found = lookup(scope);
    budget.spend(selector, 1 + steps(found));
    return found;
  };
}

const countKeys = (found: unknown): number => (isObject(found) ? Object.keys(found).length : 0);
const textSteps = (found: unknown): number =>
  typeof found === 'string' ? Math.floor(found.length / CHARACTERS_PER_STEP) : 0;

function lookupOf(selector: Selector): Lookup {
  const [first = '', ...rest] = selector;
  return ({ row, items }) => {
    let found: unknown;
    if (items.has(first)) found = items.get(first);
    else if (Object.hasOwn(row, first)) found = (row as Record<string, unknown>)[first];
    else throw notApplicable(selector, 'is not a known field');
    for (const part of rest) {
      if (typeof found !== 'object' || found === null || !Object.hasOwn(found, part)) return undefined;
      found = (found as Record<string, unknown>)[part];
    }
    return found ?? undefined;
  };
}

function equals(found: unknown, { text }: FilterValue, selector: Selector): boolean {
  switch (typeof found) {
    case 'string':
      return found === text;
    case 'boolean': {
      const value = parseGoBool(text);
      if (value === undefined) throw notApplicable(selector, `is a boolean, but ${JSON.stringify(text)} is not`);
      return found === value;
    }
    case 'bigint':
      if (!/^[+-]?\d+$/.test(text)) throw notApplicable(selector, `is an integer, but ${JSON.stringify(text)} is not`);
      return found === BigInt(text);
    case 'number': {
      if (!/^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(text)) {
        throw notApplicable(selector, `is a number, but ${JSON.stringify(text)} is not`);
      }
      return found === Number(text);
    }
    default:
      throw notApplicable(selector, 'is a list or a map, and cannot be compared');
  }
}

function contains(found: unknown, value: FilterValue, selector: Selector): boolean {
  if (typeof found === 'string') return found.includes(value.text);
  if (Array.isArray(found)) return found.some((each) => equals(each, value, selector));
  if (typeof found === 'object' && found !== null) return Object.hasOwn(found, value.text);
  throw notApplicable(selector, 'is not a string, a list or a map');
}

function isEmpty(found: unknown, selector: Selector): boolean {
  if (found === undefined) return true;
  if (typeof found === 'string' || Array.isArray(found)) return found.length === 0;
  if (typeof found === 'object' && found !== null) return Object.keys(found).length === 0;
  throw notApplicable(selector, 'is not a string, a list or a map');
}
