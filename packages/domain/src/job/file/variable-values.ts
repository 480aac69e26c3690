import {
  Evaluator,
  object,
  parseExpression,
  Scope,
  SourceText,
  text,
  type SourcePosition,
  type SourceRange,
  type Type,
  type Value,
} from '@steppe/hcl';
import { ConversionError, convert, disabledFileFunctions, formatRange } from '@steppe/hcl/internal';
import { shorten } from '@steppe/values';
import { rangeOf, type FileContext } from './file-context.js';
import type { VariableDeclaration } from './variable-declarations.js';
import { readFileValues, type FileValue, type VariableFile } from './variable-files.js';

/** Sources of variable values besides their defaults. Later ones take precedence. */
export interface VariableSources {
  /** Strings by variable name. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly files?: readonly VariableFile[];
  /** `NAME=VALUE`, as passed to `-var`. */
  readonly flags?: readonly string[];
  /** Whether values for undeclared variables are errors; default true. */
  readonly isStrict?: boolean;
}

/** A value and its source, as named in errors. */
interface ChosenValue {
  readonly value: Value;
  readonly origin: 'default' | 'env' | 'varfile' | 'cmd';
  readonly range: SourceRange;
}

/** Values from the environment and the command line have no position in a file: their errors start with `:0,0-0`. */
class Nowhere extends SourceText {
  override position(): SourcePosition {
    return { line: 0, column: 0 };
  }
}
const NOWHERE: SourceRange = { source: new Nowhere('', ''), start: 0, end: 0 };
const HELP = 'https://developer.hashicorp.com/nomad/docs/reference/hcl2/variables';

/** Splits `NAME=VALUE` at the first equals sign; `undefined` if there is none. */
export function splitFlag(flag: string): readonly [name: string, value: string] | undefined {
  const at = flag.indexOf('=');
  return at === -1 ? undefined : [flag.slice(0, at), flag.slice(at + 1)];
}

/**
 * Determines the values of all declared variables, and applies their validation rules.
 * @throws `UnreadableVariableFile`
 */
export function variableValues(
  declared: ReadonlyMap<string, VariableDeclaration>,
  { environment = {}, files = [], flags = [], isStrict = true }: VariableSources,
  context: FileContext,
): ReadonlyMap<string, Value> {
  const given = readFileValues(files, context);
  const ofFlags = new Map(flags.map(splitFlag).filter((flag) => flag !== undefined));
  reportUndeclared(declared, given, ofFlags, isStrict, context);
  const values = new Map<string, Value>();
  for (const declaration of declared.values()) {
    const { name } = declaration;
    const chosen =
      ofText(declaration, ofFlags.get(name), 'cmd', context) ??
      ofFile(declaration, given.get(name), context) ??
      ofText(declaration, Object.hasOwn(environment, name) ? environment[name] : undefined, 'env', context) ??
      (declaration.defaultValue && { ...declaration.defaultValue, origin: 'default' });
    if (chosen === undefined) {
      const detail = `A used variable must be set or have a default value; see ${HELP}  for details.`;
      context.report(undefined, `Unset variable ${JSON.stringify(name)}`, detail);
    } else {
      checkRules(declaration, chosen, context);
      values.set(name, chosen.value);
    }
  }
  return values;
}

function reportUndeclared(
  declared: ReadonlyMap<string, VariableDeclaration>,
  ofFiles: ReadonlyMap<string, FileValue>,
  ofFlags: ReadonlyMap<string, string>,
  isStrict: boolean,
  context: FileContext,
): void {
  for (const name of ofFiles.keys()) {
    if (declared.has(name)) continue;
    const quoted = JSON.stringify(shorten(name));
    const detail = `A ${quoted} variable was set but was not found in known variables. To declare variable ${quoted}, place this block in your job files`;
    // Shown with other problems even if it is only a warning.
    context.diagnostics.push({ severity: isStrict ? 'error' : 'warning', summary: 'Undefined variable', detail });
  }
  for (const name of ofFlags.keys()) {
    if (declared.has(name) || !isStrict) continue;
    const quoted = JSON.stringify(name);
    const detail = `A ${quoted} variable was passed in the command line but was not found in known variables. To declare variable ${quoted}, place this block in your job file`;
    context.report(undefined, 'Undefined -var variable', detail);
  }
}

/**
 * A value from the command line or the environment: plain text, or an expression for types other than string and
 * number.
 */
function ofText(
  { name, type }: VariableDeclaration,
  given: string | undefined,
  origin: 'cmd' | 'env',
  context: FileContext,
): ChosenValue | undefined {
  if (given === undefined) return undefined;
  const takesText = type === undefined || type.kind === 'text' || type.kind === 'number';
  const parsed = takesText ? { value: text(given), range: NOWHERE } : parseValue(name, given, origin, context);
  if (parsed === undefined) return { value: text(''), range: NOWHERE, origin };
  const wrongType =
    origin === 'cmd'
      ? { summary: 'Invalid argument value for -var variable', detail: `The received arg value for ${name}` }
      : { summary: 'Invalid value for variable', detail: `The value for ${name}` };
  return { ...inType(parsed, type, wrongType, context), origin };
}

function parseValue(
  name: string,
  given: string,
  origin: 'cmd' | 'env',
  context: FileContext,
): { readonly value: Value; readonly range: SourceRange } | undefined {
  const source = new SourceText(`<value for var.${name} from ${origin === 'cmd' ? 'arguments' : 'env'}>`, given);
  const parsed = parseExpression(source);
  if (parsed.expression === undefined) {
    context.diagnostics.push(...parsed.diagnostics);
    return undefined;
  }
  const evaluator = context.createConstantEvaluator(source);
  const value = evaluator.evaluate(parsed.expression, new Scope());
  const problems = evaluator.takeDiagnostics();
  context.diagnostics.push(...problems);
  return problems.length > 0 ? undefined : { value, range: rangeOf(source, parsed.expression) };
}

function ofFile(
  { name, type }: VariableDeclaration,
  given: FileValue | undefined,
  context: FileContext,
): ChosenValue | undefined {
  if (given === undefined) return undefined;
  const wrongType = { summary: 'Invalid value for variable', detail: `The value for ${name}` };
  return { ...inType(given, type, wrongType, context), origin: 'varfile' };
}

function inType(
  { value, range }: { readonly value: Value; readonly range: SourceRange },
  type: Type | undefined,
  wrongType: { readonly summary: string; readonly detail: string },
  context: FileContext,
): { readonly value: Value; readonly range: SourceRange } {
  if (type === undefined) return { value, range };
  try {
    return { value: convert(value, type), range };
  } catch (error) {
    if (!(error instanceof ConversionError)) throw error;
    const detail = `${wrongType.detail} is not compatible with the variable's type constraint: ${error.message}.`;
    context.report(range, wrongType.summary, detail);
    return { value, range };
  }
}

function checkRules(
  { name, rules }: VariableDeclaration,
  { value, origin, range }: ChosenValue,
  context: FileContext,
): void {
  for (const { condition, message, range: ruleRange } of rules) {
    const functions = new Map([...context.functions, ...disabledFileFunctions()]);
    const { source } = ruleRange;
    const evaluator = new Evaluator({ source, functions, budget: context.budget, otherNames: 'error' });
    const result = evaluator.evaluate(condition, new Scope([['var', object([[name, value]])]]));
    const problems = evaluator.takeDiagnostics();
    context.diagnostics.push(...problems);
    if (problems.length > 0 || result.kind === 'unknown') continue;
    if (result.kind !== 'bool') {
      const detail = 'Validation condition expression must return either true or false.';
      context.report(rangeOf(source, condition), 'Invalid variable validation result', detail);
    } else if (!result.bool) {
      const detail = `${message}\n\nThis was checked by the validation rule at ${formatRange(ruleRange)}.`;
      context.report(range, `Invalid value for ${origin} variable`, detail);
    }
  }
}
