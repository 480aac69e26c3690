import {
  GoInteger,
  GoList,
  GoMap,
  integerOf,
  typeName,
  type GoValue,
  type ParameterType,
  type ParameterValues,
} from '../values/go-value.js';
import { describeNode, type Operand } from '../syntax/nodes.js';

/** Types that accept `nil`. */
const MAY_BE_NIL: ReadonlySet<ParameterType> = new Set([
  'interface {}',
  'list',
  'number',
  '[]string',
  '[]interface {}',
  'map[string]interface {}',
  'map[string]string',
]);

/** Types that Go's functions check themselves. */
const CHECKED_BY_FUNCTION: ReadonlySet<ParameterType> = new Set(['interface {}', 'list', 'number']);

/** Constants are the only operands that adapt to the type of a parameter. @throws an `Error` if this one cannot */
export function constantArgument(operand: Operand, type: ParameterType): GoValue {
  if (CHECKED_BY_FUNCTION.has(type)) return constantValue(operand);
  const isText = operand.kind === 'string' && type === 'string';
  if (isText || (operand.kind === 'boolean' && type === 'bool')) return operand.value;
  if (operand.kind === 'number') {
    if (type === 'int' && operand.integer !== undefined) return operand.integer;
    if (type === 'int64' && operand.integer !== undefined) return new GoInteger('int64', operand.integer);
    if (type === 'float64' && operand.float !== undefined) return operand.float;
  }
  const expected = EXPECTED[type];
  throw new Error(
    expected === undefined
      ? `can't handle ${describeNode(operand)} for arg of type ${type}`
      : `expected ${expected}; found ${describeNode(operand)}`,
  );
}

const EXPECTED: Partial<Record<ParameterType, string>> = {
  string: 'string',
  bool: 'bool',
  int: 'integer',
  int64: 'integer',
  float64: 'float',
};

/** The value of a constant by itself. A number is a float if it is written as one. */
export function constantValue(operand: Operand): GoValue {
  if (operand.kind === 'string' || operand.kind === 'boolean') return operand.value;
  if (operand.kind !== 'number') throw new Error(`${describeNode(operand)} is not a value`);
  const { float, integer, source } = operand;
  const isFloat = integer === undefined || (/[.eEpP]/.test(source) && !/^[+-]?0[xX]|^'/.test(source));
  return isFloat ? float : integer;
}

/** Whether a parameter takes `nil`. */
export const takesNil = (type: ParameterType): boolean => MAY_BE_NIL.has(type);

/** Checks the type of an argument. @throws an `Error` if it does not fit */
export function checkedArgument(value: GoValue, type: ParameterType): GoValue {
  if (value === undefined) {
    if (takesNil(type)) return null;
    throw new Error(`invalid value; expected ${type}`);
  }
  if (CHECKED_BY_FUNCTION.has(type) || typeName(value) === type || (value === null && takesNil(type))) return value;
  // As in Go, a named type is assignable to its underlying type.
  if (value instanceof GoList && type === `[]${value.elementType}`) return value;
  if (value instanceof GoMap && type === `map[${value.keyType}]${value.valueType}`) return value;
  throw new Error(`wrong type for value; expected ${type}; got ${value === null ? 'interface {}' : typeName(value)}`);
}

/** Converts a checked argument to what the function receives. @throws an `Error` that names the wrong type */
export function passedArgument(value: GoValue, type: ParameterType): ParameterValues[ParameterType] {
  switch (type) {
    case 'int':
    case 'int64':
      return integerOf(value) ?? 0n;
    case '[]string':
    case '[]interface {}':
      return value instanceof GoList ? value.items : [];
    case 'map[string]interface {}':
    case 'map[string]string':
      return value instanceof GoMap ? value : new GoMap({ valueType: type.slice('map[string]'.length) }, new Map());
    case 'number':
      if (typeof value === 'number' || integerOf(value) !== undefined) return value;
      throw new Error(`not a number: ${typeName(value)}`);
    case 'list':
      if (value instanceof GoList) return value;
      throw new Error(`not a list: ${typeName(value)}`);
    default:
      return value;
  }
}
