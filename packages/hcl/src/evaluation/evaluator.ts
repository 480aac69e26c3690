import { DiagnosticError, errorAt, hasErrors, type Diagnostic } from '../diagnostics/diagnostic.js';
import {
  rootOf,
  type Binary,
  type Conditional,
  type Expression,
  type ForExpression,
  type Interpolation,
  type ObjectConstructor,
  type Span,
  type Splat,
  type Template,
  type TemplatePart,
} from '../syntax/nodes.js';
import { ConversionError, convert } from '../values/convert.js';
import { ANY, TEXT, type Type } from '../values/type.js';
import { typeName } from '../values/type-name.js';
import { commonType, unify } from '../values/unify.js';
import { NULL, object, text, tuple, typeOf, unknown, weightOf, type Value } from '../values/value.js';
import { AccessError, attributeOf, elementOf } from './access.js';
import { BudgetError } from './budget.js';
import type { Evaluation, EvaluationOptions } from './evaluation.js';
import { callFunction } from './calls.js';
import { computeBinary, computeUnary } from './operators.js';
import { pairsOf } from './pairs.js';
import { Scope } from './scope.js';

/** A reference whose first name is not in scope. */
export interface KeptReference extends Span {
  readonly name: string;
}

/** Limit for reported problems, because nobody would read more. */
const MAX_PROBLEMS = 100;
/** Maximum nesting depth of evaluated expressions. */
const MAX_DEPTH = 1_500;

/**
 * Evaluates the expressions of one source. Each problem is reported and gives an unknown value, so that one evaluation
 * finds all problems.
 */
export class Evaluator implements Evaluation {
  readonly options: EvaluationOptions;
  #diagnostics: Diagnostic[] = [];
  /** By offset, because loops evaluate the same reference many times. */
  readonly #kept = new Map<number, KeptReference>();
  #depth = 0;
  /** The current expression, for errors without a position of their own. */
  #current: Span = { start: 0, end: 0 };

  constructor(options: EvaluationOptions) {
    this.options = options;
  }

  /** Returns the problems since the last call. */
  takeDiagnostics(): readonly Diagnostic[] {
    const found = this.#diagnostics;
    this.#diagnostics = [];
    return found;
  }

  /** References that were kept as text, in the order of their first use. */
  get keptReferences(): readonly KeptReference[] {
    return [...this.#kept.values()];
  }

  /** Whether there are problems that have not been taken yet. */
  get hasProblems(): boolean {
    return this.#diagnostics.length > 0;
  }

  /** @throws {@link DiagnosticError} when a limit is exceeded; the rest of the source should then not be evaluated */
  evaluate(expression: Expression, scope: Scope): Value {
    const depth = this.#depth;
    try {
      return this.value(expression, scope);
    } catch (error) {
      if (!(error instanceof BudgetError)) throw error;
      throw new DiagnosticError(this.#error(this.#current, 'Too complex', error.message));
    } finally {
      this.#depth = depth;
    }
  }

  /** Evaluates an expression without reporting problems. @returns the value and its problems */
  attempt(
    expression: Expression,
    scope: Scope,
  ): { readonly value: Value; readonly diagnostics: readonly Diagnostic[] } {
    const before = this.#diagnostics;
    this.#diagnostics = [];
    const value = this.value(expression, scope);
    const diagnostics = this.#diagnostics;
    this.#diagnostics = before;
    return { value, diagnostics };
  }

  report(span: Span, summary: string, detail: string): Value {
    // A loop would report the same problem for each element.
    const isNew = !this.#diagnostics.some(
      (each) => each.detail === detail && each.range?.start === span.start && each.range.end === span.end,
    );
    if (isNew && this.#diagnostics.length < MAX_PROBLEMS) this.#diagnostics.push(this.#error(span, summary, detail));
    return unknown(ANY);
  }

  #error({ start, end }: Span, summary: string, detail: string): Diagnostic {
    return errorAt({ source: this.options.source, start, end }, summary, detail);
  }

  /** Evaluates like {@link evaluate}, but within a running evaluation. */
  value(expression: Expression, scope: Scope): Value {
    if (expression.kind === 'literal') return expression.value;
    this.#depth += 1;
    this.#current = expression;
    this.options.budget.takeSteps(1);
    if (this.#depth > MAX_DEPTH) throw new BudgetError('Expressions are nested too deeply.');
    const value = this.#compute(expression, scope);
    this.#depth -= 1;
    return value;
  }

  #compute(expression: Exclude<Expression, { readonly kind: 'literal' }>, scope: Scope): Value {
    switch (expression.kind) {
      case 'template':
        return this.#evaluateTemplate(expression, scope);
      case 'variable':
      case 'attribute':
      case 'index':
        return this.#evaluateReference(expression, scope);
      case 'splat':
        return this.#evaluateSplat(expression, scope);
      case 'call':
        return callFunction(expression, scope, this);
      case 'tuple': {
        this.options.budget.takeElements(expression.items.length);
        return tuple(expression.items.map((item) => this.value(item, scope)));
      }
      case 'object':
        return this.#evaluateObject(expression, scope);
      case 'for':
        return this.#evaluateFor(expression, scope);
      case 'unary':
        return computeUnary(expression, this.value(expression.operand, scope), this);
      case 'binary':
        return this.#evaluateBinary(expression, scope);
      case 'conditional':
        return this.#evaluateConditional(expression, scope);
      case 'parentheses':
        return this.value(expression.inner, scope);
    }
  }

  /** Whether an expression is a reference whose first name is not in scope. */
  #isForOthers(expression: Expression, scope: Scope): boolean {
    const root = rootOf(expression);
    return root !== undefined && scope.get(root) === undefined;
  }

  #evaluateReference(
    expression: Extract<Expression, { readonly kind: 'variable' | 'attribute' | 'index' }>,
    scope: Scope,
  ): Value {
    if (this.#isForOthers(expression, scope)) {
      const { source, otherNames } = this.options;
      if (otherNames === 'text') {
        this.#keep(expression);
        return text(`\${${source.text.slice(expression.start, expression.end)}}`);
      }
      const name = rootOf(expression) ?? '';
      const span = { start: expression.start, end: expression.start + name.length };
      return this.report(span, 'Variables not allowed', 'Variables may not be used here.');
    }
    if (expression.kind === 'variable') return scope.get(expression.name) ?? unknown(ANY);
    const target = this.value(expression.target, scope);
    return expression.kind === 'attribute'
      ? this.#access(expression.step, () => attributeOf(target, expression.name))
      : this.#element(target, expression, scope);
  }

  #element(target: Value, { key, step }: { readonly key: Expression; readonly step: Span }, scope: Scope): Value {
    const position = this.value(key, scope);
    return this.#access(step, () => elementOf(target, position));
  }

  #access(step: Span, access: () => Value): Value {
    try {
      return access();
    } catch (error) {
      if (!(error instanceof AccessError)) throw error;
      return this.report(step, error.summary, error.message);
    }
  }

  #evaluateSplat({ target, steps }: Splat, scope: Scope): Value {
    const value = this.value(target, scope);
    if (value.kind === 'unknown') return value;
    const items = value.kind === 'null' ? [] : 'items' in value ? value.items : [value];
    this.options.budget.takeElements(items.length);
    this.options.budget.takeSteps(items.length * (steps.length + 1));
    return tuple(
      items.map((item) =>
        steps.reduce<Value>(
          (found, step) =>
            step.kind === 'attribute'
              ? this.#access(step.step, () => attributeOf(found, step.name))
              : this.#element(found, step, scope),
          item,
        ),
      ),
    );
  }

  #evaluateTemplate({ parts, isWrapper }: Template, scope: Scope): Value {
    const [first] = parts;
    if (isWrapper && first?.kind === 'interpolation') {
      return this.#isForOthers(first.expression, scope)
        ? this.#keptInterpolation(first)
        : this.value(first.expression, scope);
    }
    const pieces: string[] = [];
    const isKnown = this.#appendParts(parts, scope, pieces);
    if (!isKnown) return unknown(TEXT);
    const joined = pieces.join('');
    this.options.budget.takeText(joined.length);
    return text(joined);
  }

  /** A reference to be resolved later, with the spaces written around it. */
  #keptInterpolation({ expression, start, end }: Interpolation): Value {
    const written = this.options.source.text.slice(start, end);
    if (this.options.otherNames === 'error' || written.includes('~')) return this.value(expression, new Scope());
    this.#keep(expression);
    return text(written);
  }

  #keep(expression: Expression): void {
    const { start, end } = expression;
    if (!this.#kept.has(start)) this.#kept.set(start, { name: rootOf(expression) ?? '', start, end });
  }

  /** @returns whether the whole string is known */
  #appendParts(parts: readonly TemplatePart[], scope: Scope, pieces: string[]): boolean {
    let isKnown = true;
    for (const part of parts) {
      if (part.kind === 'text') {
        this.options.budget.takeText(part.text.length);
        pieces.push(part.text);
      } else if (part.kind === 'interpolation') {
        const piece = this.#interpolated(part, scope);
        if (piece === undefined) isKnown = false;
        else pieces.push(piece);
      } else if (part.kind === 'if') {
        const isTrue = this.#isTrue(part.condition, scope, IF_TEXTS);
        if (isTrue === undefined) isKnown = false;
        else isKnown = this.#appendParts(isTrue ? part.whenTrue : part.whenFalse, scope, pieces) && isKnown;
      } else {
        const { key, item, collection } = part;
        for (const names of this.#iterations({ keyName: key, itemName: item, collection }, scope) ?? [undefined]) {
          isKnown = names !== undefined && this.#appendParts(part.parts, scope.with(names), pieces) && isKnown;
        }
      }
    }
    return isKnown;
  }

  #interpolated(part: Interpolation, scope: Scope): string | undefined {
    const { expression } = part;
    const value = this.#isForOthers(expression, scope) ? this.#keptInterpolation(part) : this.value(expression, scope);
    const summary = 'Invalid template interpolation value';
    if (value.kind === 'null') {
      const detail = 'The expression result is null. Cannot include a null value in a string template.';
      this.report(expression, summary, detail);
      return undefined;
    }
    if (value.kind === 'text') {
      this.options.budget.takeText(value.text.length);
      return value.text;
    }
    try {
      const converted = convert(value, TEXT);
      return converted.kind === 'text' ? converted.text : undefined;
    } catch (error) {
      if (!(error instanceof ConversionError)) throw error;
      this.report(expression, summary, `Cannot include the given value in a string template: ${error.message}.`);
      return undefined;
    }
  }

  #evaluateObject({ items }: ObjectConstructor, scope: Scope): Value {
    this.options.budget.takeElements(items.length);
    const entries: [string, Value][] = [];
    let isKnown = true;
    for (const { key, value } of items) {
      const name = this.#keyText(key, scope);
      const item = this.value(value, scope);
      if (name === undefined) isKnown = false;
      else entries.push([name, item]);
    }
    return isKnown ? object(entries) : unknown(ANY);
  }

  /** A key as a string; `undefined` if it is unknown or invalid. */
  #keyText(key: Expression, scope: Scope): string | undefined {
    if (rootOf(key) !== undefined && key.kind !== 'variable') {
      this.report(
        key,
        'Ambiguous attribute key',
        "If this expression is intended to be a reference, wrap it in parentheses. If it's instead intended as a literal name containing periods, wrap it in quotes to create a string literal.",
      );
      return undefined;
    }
    const value = this.value(key, scope);
    if (value.kind === 'text') return value.text;
    if (value.kind === 'null') {
      this.report(key, 'Null value as key', "Can't use a null value as a key.");
      return undefined;
    }
    try {
      const converted = convert(value, TEXT);
      return converted.kind === 'text' ? converted.text : undefined;
    } catch (error) {
      if (!(error instanceof ConversionError)) throw error;
      this.report(key, 'Incorrect key type', `Can't use this value as a key: ${error.message}.`);
      return undefined;
    }
  }

  #evaluateFor(expression: ForExpression, scope: Scope): Value {
    const { key, value, condition, groups } = expression;
    const iterations = this.#iterations(expression, scope);
    if (iterations === undefined) return unknown(ANY);
    const items: Value[] = [];
    const entries = new Map<string, Value>();
    const grouped = new Map<string, Value[]>();
    let isKnown = true;
    for (const names of iterations) {
      const inner = scope.with(names);
      const isIncluded = condition === undefined || this.#isTrue(condition, inner, FOR_TEXTS);
      if (isIncluded === undefined) isKnown = false;
      if (isIncluded !== true) continue;
      if (key === undefined) {
        items.push(this.value(value, inner));
        continue;
      }
      const name = this.#keyText(key, inner);
      const item = this.value(value, inner);
      if (name === undefined) isKnown = false;
      else if (groups) grouped.set(name, [...(grouped.get(name) ?? []), item]);
      else if (entries.has(name)) {
        return this.report(
          key,
          'Duplicate object key',
          `Two different items produced the key ${JSON.stringify(name)} in this 'for' expression. If duplicates are expected, use the ellipsis (...) after the value expression to enable grouping by key.`,
        );
      } else entries.set(name, item);
    }
    if (!isKnown) return unknown(ANY);
    if (key === undefined) return tuple(items);
    return object(groups ? Array.from(grouped, ([name, found]) => [name, tuple(found)]) : entries);
  }

  /** The variables of each iteration; `undefined` if the collection is unknown or invalid. */
  #iterations(
    loop: Pick<ForExpression, 'keyName' | 'itemName' | 'collection'>,
    scope: Scope,
  ): readonly (readonly (readonly [string, Value])[])[] | undefined {
    const { keyName, itemName, collection } = loop;
    const value = this.value(collection, scope);
    if (value.kind === 'unknown') return undefined;
    if (value.kind === 'null') {
      this.report(
        collection,
        'Iteration over null value',
        "A null value cannot be used as the collection in a 'for' expression.",
      );
      return undefined;
    }
    const pairs = pairsOf(value);
    if (pairs === undefined) {
      const type = typeName(typeOf(value));
      this.report(
        collection,
        'Iteration over non-iterable value',
        `A value of type ${type} cannot be used as the collection in a 'for' expression.`,
      );
      return undefined;
    }
    this.options.budget.takeElements(pairs.length);
    return pairs.map(([key, item]) =>
      keyName === undefined
        ? [[itemName, item]]
        : [
            [keyName, key],
            [itemName, item],
          ],
    );
  }

  /** Chains such as `a + b + c` are nested on the left and evaluated in a loop, so that long ones need no deep stack. */
  #evaluateBinary(expression: Binary, scope: Scope): Value {
    const chain: Binary[] = [];
    let first: Expression = expression;
    while (first.kind === 'binary') {
      chain.push(first);
      first = first.left;
    }
    let value = this.value(first, scope);
    for (const link of chain.toReversed()) {
      const right = this.value(link.right, scope);
      this.options.budget.takeSteps(weightOf(value) + weightOf(right));
      value = computeBinary(link, value, right, this);
    }
    return value;
  }

  #evaluateConditional({ condition, whenTrue, whenFalse }: Conditional, scope: Scope): Value {
    const isTrue = this.#isTrue(condition, scope, CONDITION_TEXTS);
    const results = [this.attempt(whenTrue, scope), this.attempt(whenFalse, scope)] as const;
    const chosen = results[isTrue === true ? 0 : 1];
    if (isTrue !== undefined) this.#diagnostics.push(...chosen.diagnostics);
    const values = results.map(({ value }) => value);
    if (results.some(({ diagnostics }) => hasErrors(diagnostics))) return chosen.value;
    const unified = unify(values);
    if (unified === undefined) {
      const [a, b] = values.map((value) => typeName(typeOf(value)));
      return this.report(
        { start: whenTrue.start, end: whenFalse.end },
        'Inconsistent conditional result types',
        `The true and false result expressions must have consistent types. The 'true' value is ${a}, but the 'false' value is ${b}.`,
      );
    }
    if (isTrue === undefined) return unknown(commonType(values.map(typeOf)) ?? ANY);
    return unified[isTrue ? 0 : 1] ?? NULL;
  }

  /** Whether a condition is true; `undefined` if it is unknown or not a boolean. */
  #isTrue(condition: Expression, scope: Scope, texts: ConditionTexts): boolean | undefined {
    const value = this.value(condition, scope);
    if (value.kind === 'bool') return value.bool;
    if (value.kind === 'unknown') return undefined;
    if (value.kind === 'null') {
      this.report(condition, texts.nullSummary, texts.nullDetail);
      return undefined;
    }
    if (value.kind === 'text' && (value.text === 'true' || value.text === 'false')) return value.text === 'true';
    this.report(condition, texts.summary, texts.detail);
    return undefined;
  }

  /** Converts an operand or argument to a type. @throws {@link ConversionError} */
  convert(value: Value, type: Type): Value {
    this.options.budget.takeSteps(weightOf(value));
    return convert(value, type);
  }
}

interface ConditionTexts {
  readonly summary: string;
  readonly detail: string;
  readonly nullSummary: string;
  readonly nullDetail: string;
}

const CONDITION_TEXTS: ConditionTexts = {
  summary: 'Incorrect condition type',
  detail: 'The condition expression must be of type bool.',
  nullSummary: 'Null condition',
  nullDetail: 'The condition value is null. Conditions must either be true or false.',
};
const IF_TEXTS = CONDITION_TEXTS;
const FOR_TEXTS: ConditionTexts = {
  summary: "Invalid 'for' condition",
  detail: "The value of the 'if' clause must be of type bool.",
  nullSummary: 'Condition is null',
  nullDetail: "The value of the 'if' clause must not be null.",
};
