import {
  BlockReader,
  EXPRESSION,
  ofType,
  parseExpression,
  Scope,
  SourceText,
  TEXT,
  type BlockContent,
  type BlockShape,
  type Body,
  type Expression,
  type GivenBlock,
  type SourceRange,
  type Type,
  type Value,
} from '@steppe/hcl';
import {
  ConversionError,
  convert,
  referencesIn,
  TypeExpressionError,
  typeOf,
  typeOfExpression,
} from '@steppe/hcl/internal';
import { rangeOf, type FileContext } from './file-context.js';
import { isJsonSource } from './job-source.js';

/** A variable declared in a job file. */
export interface VariableDeclaration {
  readonly name: string;
  /** `undefined` if neither the declaration nor the default value has a type. */
  readonly type: Type | undefined;
  readonly defaultValue: { readonly value: Value; readonly range: SourceRange } | undefined;
  readonly rules: readonly ValidationRule[];
}

interface ValidationRule {
  readonly condition: Expression;
  readonly message: string;
  /** Position of the declaration. */
  readonly range: SourceRange;
}

const VALIDATION: BlockShape = {
  attributes: {
    condition: { ...EXPRESSION, isRequired: true },
    error_message: { ...ofType(TEXT, false), isRequired: true },
  },
  blocks: {},
};
const VARIABLE: BlockShape = {
  attributes: { type: EXPRESSION, default: { read: (value) => value }, description: ofType(TEXT) },
  blocks: { validation: { shape: VALIDATION, isRepeated: true } },
};
/** Blocks that declare variables, at the top level of a job file. */
export const VARIABLE_BLOCKS: BlockShape['blocks'] = {
  variable: { shape: VARIABLE, labels: ['name'], isRepeated: true },
  variables: { shape: { each: { read: (value) => value } }, isRepeated: true },
};

const NAME = /^[\p{ID_Start}_][\p{ID_Continue}-]*$/u;

/** Reads the variables that a file declares. Invalid ones count as not declared. */
export function readDeclaredVariables(body: Body, context: FileContext): ReadonlyMap<string, VariableDeclaration> {
  const declared = new Map<string, VariableDeclaration>();
  for (const block of body.blocks) {
    if (!Object.hasOwn(VARIABLE_BLOCKS, block.type)) continue;
    const evaluator = context.createConstantEvaluator(body.source);
    const alone: Body = { ...body, attributes: [], blocks: [block] };
    const { blocks } = new BlockReader(evaluator).read(alone, { attributes: {}, blocks: VARIABLE_BLOCKS }, new Scope());
    const problems = evaluator.takeDiagnostics();
    context.diagnostics.push(...problems);
    const [given] = blocks;
    if (given === undefined || problems.length > 0) continue;
    const found =
      block.type === 'variables'
        ? Object.entries(given.values).map(([name, value]) =>
            ofDefault(name, value as Value, rangeOf(body.source, block)),
          )
        : declarationOf(given, body.source, context);
    for (const declaration of found) {
      if (declared.has(declaration.name)) {
        context.report(undefined, 'Duplicate variable', 'Duplicate a variable definition found.');
      } else declared.set(declaration.name, declaration);
    }
  }
  return declared;
}

const ofDefault = (name: string, value: Value, range: SourceRange): VariableDeclaration => ({
  name,
  type: knownType(value),
  defaultValue: { value, range },
  rules: [],
});

/** `undefined` for null, which is valid for every type. */
function knownType(value: Value | undefined): Type | undefined {
  const type = value && typeOf(value);
  return type?.kind === 'any' ? undefined : type;
}

function declarationOf(given: GivenBlock, source: SourceText, context: FileContext): readonly VariableDeclaration[] {
  const { labels, labelSpans, content } = given;
  const [name = ''] = labels;
  const [nameSpan = given.span] = labelSpans;
  const before = context.diagnostics.length;
  if (!NAME.test(name)) {
    const detail =
      'A name must start with a letter or underscore and may contain only letters, digits, underscores, and dashes.';
    context.report(rangeOf(source, nameSpan), 'Invalid variable name', detail);
  }
  const type = declaredType(content, source, context);
  const defaultValue = defaultOf(content, type, source, context);
  const rules = content.blocks.map((block) => ruleOf(block, name, source, context));
  if (context.diagnostics.length > before) return [];
  return [{ name, type: type ?? knownType(defaultValue?.value), defaultValue, rules }];
}

function declaredType({ values }: BlockContent, source: SourceText, context: FileContext): Type | undefined {
  const given = values.get('type')?.value as Expression | undefined;
  if (given === undefined) return undefined;
  try {
    return typeOfExpression(asWritten(given, source));
  } catch (error) {
    if (!(error instanceof TypeExpressionError)) throw error;
    context.report(rangeOf(source, error.span), 'Invalid type specification', error.message);
    return undefined;
  }
}

/** In the JSON form of a job file, types are strings: `"type": "list(string)"`. */
function asWritten(given: Expression, source: SourceText): Expression {
  const isJson = isJsonSource(source.text);
  if (!isJson || given.kind !== 'literal' || given.value.kind !== 'text') return given;
  return parseExpression(new SourceText(source.name, given.value.text)).expression ?? given;
}

function defaultOf(
  { values }: BlockContent,
  type: Type | undefined,
  source: SourceText,
  context: FileContext,
): VariableDeclaration['defaultValue'] {
  const given = values.get('default');
  if (given === undefined) return undefined;
  const range = rangeOf(source, given.valueSpan);
  const value = given.value as Value;
  if (type === undefined) return { value, range };
  try {
    return { value: convert(value, type), range };
  } catch (error) {
    if (!(error instanceof ConversionError)) throw error;
    const detail = `This default value is not compatible with the variable's type constraint: ${error.message}.`;
    context.report(range, 'Invalid default value for variable', detail);
    return undefined;
  }
}

function ruleOf({ span, content }: GivenBlock, name: string, source: SourceText, context: FileContext): ValidationRule {
  const condition = content.values.get('condition')?.value as Expression;
  const message = content.values.get('error_message');
  const text = typeof message?.value === 'string' ? message.value : '';
  if (message !== undefined && text.trim() === '') {
    const detail = 'An empty or blank string is not a valid nor useful error message.';
    context.report(rangeOf(source, message.valueSpan), 'Invalid validation error message', detail);
  }
  const used = referencesIn(condition).filter((reference) => reference.name === 'var');
  const other = used.find(({ attribute }) => attribute !== name);
  if (other !== undefined) {
    const detail = `The condition for variable ${JSON.stringify(name)} can only refer to the variable itself, using var.${name}.`;
    context.report(rangeOf(source, other), 'Invalid reference in variable validation', detail);
  } else if (used.length === 0) {
    const detail = `The condition for variable ${JSON.stringify(name)} must refer to var.${name} in order to test incoming values.`;
    context.report(rangeOf(source, condition), 'Invalid variable validation condition', detail);
  }
  return { condition, message: text, range: rangeOf(source, span) };
}
