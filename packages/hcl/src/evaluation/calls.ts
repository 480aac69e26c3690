import { formatRange } from '../diagnostics/diagnostic.js';
import { FunctionError, type HclFunction, type Parameter } from '../functions/hcl-function.js';
import type { Call, Expression, Span } from '../syntax/nodes.js';
import { openingOf, placeOf } from '../syntax/place-of.js';
import { ConversionError } from '../values/convert.js';
import { ANY } from '../values/type.js';
import { bool, unknown, type Value } from '../values/value.js';
import type { Evaluation } from './evaluation.js';
import type { Scope } from './scope.js';
import { similarName } from './suggestion.js';
import { TypeExpressionError, typeOfExpression } from './type-expression.js';

/** Functions that receive expressions instead of values. */
const SPECIAL: ReadonlyMap<string, (call: Call, scope: Scope, evaluator: Evaluation) => Value> = new Map([
  ['can', can],
  ['try', tryEach],
  ['convert', convertTo],
]);

export function callFunction(call: Call, scope: Scope, evaluator: Evaluation): Value {
  const { name, nameSpan, args } = call;
  const { functions } = evaluator.options;
  if (functions === undefined) {
    return evaluator.report(call, 'Function calls not allowed', 'Functions may not be called here.');
  }
  const special = SPECIAL.get(name);
  if (special !== undefined) return special(call, scope, evaluator);
  const found = functions.get(name);
  if (found === undefined) {
    // Errors in the arguments would only be noise.
    return evaluator.report(
      nameSpan,
      'Call to unknown function',
      whyUnknown(name, [...functions.keys(), ...SPECIAL.keys()]),
    );
  }
  const values = args.map((argument) => evaluator.value(argument, scope));
  const spread = call.expandsLast ? spreadLast(call, values, evaluator) : { values, expressions: args };
  if (spread === undefined) return unknown(found.returns ?? ANY);
  return apply(call, found, spread, evaluator);
}

/** Arguments with their original expressions. */
interface Arguments {
  readonly values: readonly Value[];
  readonly expressions: readonly Expression[];
}

/** `f(list...)` */
function spreadLast({ args }: Call, values: readonly Value[], evaluator: Evaluation): Arguments | undefined {
  const last = values.at(-1);
  const expression = args.at(-1);
  if (last === undefined || expression === undefined || last.kind === 'unknown') return undefined;
  if (last.kind !== 'list' && last.kind !== 'set' && last.kind !== 'tuple') {
    const detail = 'The expanding argument (indicated by ...) must be of a tuple, list, or set type.';
    evaluator.report(expression, 'Invalid expanding argument value', detail);
    return undefined;
  }
  return {
    values: [...values.slice(0, -1), ...last.items],
    expressions: [...args.slice(0, -1), ...last.items.map(() => expression)],
  };
}

function apply(call: Call, found: HclFunction, { values, expressions }: Arguments, evaluator: Evaluation): Value {
  const { parameters, rest, returns = ANY } = found;
  const { name } = call;
  if (values.length < parameters.length) {
    const missing = parameters[values.length]?.name ?? '';
    const expected = rest === undefined ? `${parameters.length}` : `at least ${parameters.length}`;
    const detail = `Function ${JSON.stringify(name)} expects ${expected} argument(s). Missing value for ${JSON.stringify(missing)}.`;
    return evaluator.report(call.closeParenthesis, 'Not enough function arguments', detail);
  }
  const extra = rest === undefined ? expressions[parameters.length] : undefined;
  if (extra !== undefined) {
    const detail = `Function ${JSON.stringify(name)} expects only ${parameters.length} argument(s).`;
    return evaluator.report(placeOf(extra), 'Too many function arguments', detail);
  }
  const given = values.map((value, index) => {
    const parameter = parameters[index] ?? rest;
    return parameter && argumentFor(parameter, value, expressions[index] ?? call, evaluator);
  });
  const complete = given.filter((value) => value !== undefined);
  if (complete.length < given.length) return unknown(returns);
  const isUnknown = ({ kind }: Value, index: number): boolean =>
    kind === 'unknown' && (parameters[index] ?? rest)?.allowsUnknown !== true;
  if (complete.some(isUnknown)) return unknown(returns);
  try {
    return found.call(complete, { budget: evaluator.options.budget });
  } catch (error) {
    if (error instanceof ConversionError) return failed(call, error.message, evaluator);
    if (!(error instanceof FunctionError)) throw error;
    const { argument, message } = error;
    const parameter = argument === undefined ? undefined : (parameters[argument] ?? rest);
    const expression = argument === undefined ? undefined : expressions[argument];
    if (parameter === undefined || expression === undefined) return failed(call, message, evaluator);
    return invalidArgument(parameter, expression, message, evaluator);
  }
}

function argumentFor(
  parameter: Parameter,
  value: Value,
  expression: Expression,
  evaluator: Evaluation,
): Value | undefined {
  if (value.kind === 'null' && parameter.allowsNull !== true) {
    invalidArgument(parameter, expression, 'argument must not be null', evaluator);
    return undefined;
  }
  try {
    return evaluator.convert(value, parameter.type);
  } catch (error) {
    if (!(error instanceof ConversionError)) throw error;
    invalidArgument(parameter, expression, error.message, evaluator);
    return undefined;
  }
}

function invalidArgument({ name }: Parameter, expression: Expression, why: string, evaluator: Evaluation): Value {
  const detail = `Invalid value for ${JSON.stringify(name)} parameter: ${why}.`;
  return evaluator.report(placeOf(expression), 'Invalid function argument', detail);
}

function failed(call: Call, why: string, evaluator: Evaluation): Value {
  const detail = `Call to function ${JSON.stringify(call.name)} failed: ${why}.`;
  return evaluator.report(openingOf(call), 'Error in function call', detail);
}

function whyUnknown(name: string, names: readonly string[]): string {
  const end = name.lastIndexOf('::');
  if (end !== -1) return `There are no functions in namespace ${JSON.stringify(name.slice(0, end + 2))}.`;
  const similar = similarName(name, names.toSorted());
  const suggestion = similar === undefined ? '' : ` Did you mean ${JSON.stringify(similar)}?`;
  return `There is no function named ${JSON.stringify(name)}.${suggestion}`;
}

function can({ args, closeParenthesis }: Call, scope: Scope, evaluator: Evaluation): Value {
  const [expression, extra] = args;
  if (expression === undefined) return tooFew('can', 'expression', 1, closeParenthesis, evaluator);
  if (extra !== undefined) {
    return evaluator.report(
      placeOf(extra),
      'Too many function arguments',
      'Function "can" expects only 1 argument(s).',
    );
  }
  return bool(evaluator.attempt(expression, scope).diagnostics.length === 0);
}

function tryEach(call: Call, scope: Scope, evaluator: Evaluation): Value {
  if (call.args.length === 0) return failed(call, 'at least one argument is required', evaluator);
  const problems: string[] = [];
  for (const expression of call.args) {
    const { value, diagnostics } = evaluator.attempt(expression, scope);
    if (diagnostics.length === 0) return value;
    for (const { summary, detail, range } of diagnostics) {
      problems.push(`- ${summary} (at ${formatRange(range)})\n  ${detail}`);
    }
  }
  const why = `no expression succeeded:\n${problems.join('\n')}\n\nAt least one expression must produce a successful result`;
  return failed(call, why, evaluator);
}

function convertTo(call: Call, scope: Scope, evaluator: Evaluation): Value {
  const [expression, typeExpression, extra] = call.args;
  if (expression === undefined) return tooFew('convert', 'value', 2, call.closeParenthesis, evaluator);
  if (typeExpression === undefined) return tooFew('convert', 'type', 2, call.closeParenthesis, evaluator);
  if (extra !== undefined) {
    return evaluator.report(
      placeOf(extra),
      'Too many function arguments',
      'Function "convert" expects only 2 argument(s).',
    );
  }
  try {
    const type = typeOfExpression(typeExpression);
    return evaluator.convert(evaluator.value(expression, scope), type);
  } catch (error) {
    if (error instanceof TypeExpressionError) {
      return evaluator.report(error.span, 'Invalid type specification', error.message);
    }
    if (!(error instanceof ConversionError)) throw error;
    const detail = `Invalid value for "value" parameter: ${error.message}.`;
    return evaluator.report(placeOf(expression), 'Invalid function argument', detail);
  }
}

function tooFew(name: string, missing: string, count: number, place: Span, evaluator: Evaluation): Value {
  const detail = `Function ${JSON.stringify(name)} expects ${count} argument(s). Missing value for ${JSON.stringify(missing)}.`;
  return evaluator.report(place, 'Not enough function arguments', detail);
}
