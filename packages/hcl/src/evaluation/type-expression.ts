import { shareClass } from '@steppe/values';
import type { Expression, Span } from '../syntax/nodes.js';
import { BOOL, NUMBER, TEXT, type Type } from '../values/type.js';

/** An expression is not a type. */
export class TypeExpressionError extends Error {
  readonly span: Span;

  constructor(span: Span, detail: string) {
    super(detail);
    this.span = span;
  }
}

shareClass(TypeExpressionError, '@steppe/hcl/TypeExpressionError');

const PRIMITIVE: Readonly<Record<string, Type>> = { string: TEXT, number: NUMBER, bool: BOOL };
const COLLECTIONS = ['list', 'set', 'map'] as const;

/**
 * Parses a type, as used in variable declarations: `string`, `number`, `bool`, `list(T)`, `set(T)`, `map(T)`,
 * `tuple([T…])` or `object({name = T…})`.
 * @throws {@link TypeExpressionError}
 */
export function typeOfExpression(expression: Expression): Type {
  if (expression.kind === 'variable') {
    const { name } = expression;
    const primitive = Object.hasOwn(PRIMITIVE, name) ? PRIMITIVE[name] : undefined;
    if (primitive !== undefined) return primitive;
    throw new TypeExpressionError(expression, whyNot(name));
  }
  if (expression.kind !== 'call') {
    throw new TypeExpressionError(
      expression,
      'A type specification is either a primitive type keyword (bool, number, string) or a complex type constructor call, like list(string).',
    );
  }
  const { name, args } = expression;
  const [argument] = args;
  if (name in PRIMITIVE && Object.hasOwn(PRIMITIVE, name)) {
    throw new TypeExpressionError(
      expression,
      `Primitive type keyword ${JSON.stringify(name)} does not expect arguments.`,
    );
  }
  if (argument === undefined || args.length > 1) {
    throw new TypeExpressionError(
      expression,
      `The ${name} type constructor requires one argument specifying ${ARGUMENTS[name] ?? 'the element type'}.`,
    );
  }
  const collection = COLLECTIONS.find((each) => each === name);
  if (collection !== undefined) return { kind: collection, element: typeOfExpression(argument) };
  if (name === 'tuple') return tupleType(argument);
  if (name === 'object') return objectType(argument);
  if (name === 'optional') {
    throw new TypeExpressionError(
      expression.nameSpan,
      'Optional attribute modifier is only for type constraints, not for exact types.',
    );
  }
  throw new TypeExpressionError(
    expression.nameSpan,
    `Keyword ${JSON.stringify(name)} is not a valid type constructor.`,
  );
}

const ARGUMENTS: Readonly<Record<string, string>> = {
  tuple: 'the element types as a list',
  object: 'the attribute types as a map',
};

function whyNot(name: string): string {
  if (COLLECTIONS.some((each) => each === name)) {
    return `The ${name} type constructor requires one argument specifying the element type.`;
  }
  const argument = Object.hasOwn(ARGUMENTS, name) ? ARGUMENTS[name] : undefined;
  if (argument !== undefined) return `The ${name} type constructor requires one argument specifying ${argument}.`;
  if (name === 'any') {
    return 'The keyword "any" cannot be used in this type specification: an exact type is required.';
  }
  return `The keyword ${JSON.stringify(name)} is not a valid type specification.`;
}

function tupleType(argument: Expression): Type {
  if (argument.kind !== 'tuple') {
    throw new TypeExpressionError(argument, 'Tuple type constructor requires a list of element types.');
  }
  return { kind: 'tuple', elements: argument.items.map(typeOfExpression) };
}

function objectType(argument: Expression): Type {
  if (argument.kind !== 'object') {
    throw new TypeExpressionError(
      argument,
      'Object type constructor requires a map whose keys are attribute names and whose values are the corresponding attribute types.',
    );
  }
  const attributes = argument.items.map(({ key, value }): readonly [string, Type] => {
    if (key.kind !== 'literal' || key.value.kind !== 'text') {
      throw new TypeExpressionError(key, 'Object constructor map keys must be attribute names.');
    }
    return [key.value.text, typeOfExpression(value)];
  });
  return { kind: 'object', attributes: new Map(attributes) };
}
