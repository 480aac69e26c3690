import type { Binary, Expression, Unary } from '../syntax/nodes.js';
import { add, compare, divide, multiply, negate, remainder, subtract, type BigFloat } from '../values/big-float.js';
import { ConversionError } from '../values/convert.js';
import { equals } from '../values/equal.js';
import { BOOL, NUMBER, type Type } from '../values/type.js';
import { bool, number, unknown, type Value } from '../values/value.js';
import type { Evaluation } from './evaluation.js';

type Numeric = (a: BigFloat, b: BigFloat) => BigFloat | undefined;
const ARITHMETIC = new Map<string, Numeric>([
  ['+', add],
  ['-', subtract],
  ['*', multiply],
  ['/', divide],
  ['%', remainder],
]);
const COMPARISONS = new Map<string, (order: number) => boolean>([
  ['<', (order) => order < 0],
  ['<=', (order) => order <= 0],
  ['>', (order) => order > 0],
  ['>=', (order) => order >= 0],
]);

export function computeUnary({ operator, operand }: Unary, value: Value, evaluator: Evaluation): Value {
  const type = operator === '!' ? BOOL : NUMBER;
  const converted = operandOf(operand, value, type, 'unary operand', evaluator);
  if (converted?.kind === 'bool') return bool(!converted.bool);
  return converted?.kind === 'number' ? number(negate(converted.number)) : unknown(type);
}

export function computeBinary(expression: Binary, left: Value, right: Value, evaluator: Evaluation): Value {
  const { operator } = expression;
  if (operator === '==' || operator === '!=') {
    if (left.kind === 'unknown' || right.kind === 'unknown') return unknown(BOOL);
    return bool(equals(left, right) === (operator === '=='));
  }
  const isLogical = operator === '&&' || operator === '||';
  const type = isLogical ? BOOL : NUMBER;
  const a = operandOf(expression.left, left, type, 'left operand', evaluator);
  const b = operandOf(expression.right, right, type, 'right operand', evaluator);
  if (a?.kind === 'bool' && b?.kind === 'bool') {
    return bool(operator === '&&' ? a.bool && b.bool : a.bool || b.bool);
  }
  if (a?.kind !== 'number' || b?.kind !== 'number') return unknown(COMPARISONS.has(operator) ? BOOL : type);
  const holds = COMPARISONS.get(operator);
  if (holds !== undefined) return bool(holds(compare(a.number, b.number)));
  const result = ARITHMETIC.get(operator)?.(a.number, b.number);
  return result === undefined
    ? evaluator.report(expression, 'Division by zero', 'The divisor is zero.')
    : number(result);
}

/** Converts an operand to the type of its operator; `undefined` if this fails, after reporting the problem. */
function operandOf(
  expression: Expression,
  value: Value,
  type: Type,
  which: string,
  evaluator: Evaluation,
): Value | undefined {
  if (value.kind === type.kind) return value;
  if (value.kind === 'null') {
    evaluator.report(expression, 'Operation failed', 'Error during operation: argument must not be null.');
    return undefined;
  }
  try {
    return evaluator.convert(value, type);
  } catch (error) {
    if (!(error instanceof ConversionError)) throw error;
    evaluator.report(expression, 'Invalid operand', `Unsuitable value for ${which}: ${error.message}.`);
    return undefined;
  }
}
