import type { Expression, Span, TemplatePart } from './nodes.js';

/** A name used in an expression, with its first attribute: `local` and `a` in `local.a.b`. */
export interface Reference extends Span {
  readonly name: string;
  readonly attribute: string | undefined;
}

/** An expression with the names declared by the loops around it. */
type Inner = readonly [expression: Expression, bound: ReadonlySet<string>];

/** All names that an expression uses from outside, in source order. */
export function referencesIn(expression: Expression): readonly Reference[] {
  const found: Reference[] = [];
  // An explicit stack instead of recursion, because long operator chains are deeply nested.
  const open: Inner[] = [[expression, new Set()]];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const [inner, bound] = next;
    const variable = inner.kind === 'attribute' ? inner.target : inner;
    if (variable.kind === 'variable') {
      const attribute = inner.kind === 'attribute' ? inner.name : undefined;
      if (!bound.has(variable.name)) found.push({ name: variable.name, attribute, start: inner.start, end: inner.end });
    } else open.push(...partsOf(inner, bound).toReversed());
  }
  return found;
}

function partsOf(expression: Expression, bound: ReadonlySet<string>): readonly Inner[] {
  const all = (...parts: readonly (Expression | undefined)[]): readonly Inner[] =>
    parts.filter((part) => part !== undefined).map((part) => [part, bound]);
  switch (expression.kind) {
    case 'literal':
    case 'variable':
      return [];
    case 'template':
      return expression.parts.flatMap((part) => inTemplate(part, bound));
    case 'attribute':
      return all(expression.target);
    case 'index':
      return all(expression.target, expression.key);
    case 'splat':
      return all(expression.target, ...expression.steps.map((step) => (step.kind === 'index' ? step.key : undefined)));
    case 'call':
      return all(...expression.args);
    case 'tuple':
      return all(...expression.items);
    case 'object':
      return all(...expression.items.flatMap(({ key, value }) => [key, value]));
    case 'for': {
      const { keyName, itemName, collection, key, value, condition } = expression;
      const inner = withNames(bound, keyName, itemName);
      const parts = [key, value, condition].filter((part) => part !== undefined);
      return [...all(collection), ...parts.map((part): Inner => [part, inner])];
    }
    case 'unary':
      return all(expression.operand);
    case 'binary':
      return all(expression.left, expression.right);
    case 'conditional':
      return all(expression.condition, expression.whenTrue, expression.whenFalse);
    case 'parentheses':
      return all(expression.inner);
  }
}

function inTemplate(part: TemplatePart, bound: ReadonlySet<string>): readonly Inner[] {
  switch (part.kind) {
    case 'text':
      return [];
    case 'interpolation':
      return [[part.expression, bound]];
    case 'if':
      return [
        [part.condition, bound],
        ...[...part.whenTrue, ...part.whenFalse].flatMap((each) => inTemplate(each, bound)),
      ];
    case 'for': {
      const inner = withNames(bound, part.key, part.item);
      return [[part.collection, bound], ...part.parts.flatMap((each) => inTemplate(each, inner))];
    }
  }
}

const withNames = (bound: ReadonlySet<string>, ...names: readonly (string | undefined)[]): ReadonlySet<string> =>
  new Set([...bound, ...names.filter((name) => name !== undefined)]);
