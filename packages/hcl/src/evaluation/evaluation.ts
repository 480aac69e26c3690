import type { Diagnostic } from '../diagnostics/diagnostic.js';
import type { HclFunction } from '../functions/hcl-function.js';
import type { SourceText } from '../source/source-text.js';
import type { Expression, Span } from '../syntax/nodes.js';
import type { Type } from '../values/type.js';
import type { Value } from '../values/value.js';
import type { Budget } from './budget.js';
import type { Scope } from './scope.js';

export interface EvaluationOptions {
  readonly source: SourceText;
  /** `undefined` if function calls are not allowed. */
  readonly functions: ReadonlyMap<string, HclFunction> | undefined;
  readonly budget: Budget;
  /**
   * How to handle names that are not in scope: `text` keeps a reference as the string `${…}` to be resolved later,
   * `error` rejects it.
   */
  readonly otherNames: 'text' | 'error';
}

/** A running evaluation, as operators and functions see it. */
export interface Evaluation {
  readonly options: EvaluationOptions;
  value(expression: Expression, scope: Scope): Value;
  /** Evaluates an expression and returns its diagnostics instead of reporting them. */
  attempt(expression: Expression, scope: Scope): { readonly value: Value; readonly diagnostics: readonly Diagnostic[] };
  /** Reports a problem. @returns an unknown value, with which the evaluation continues */
  report(span: Span, summary: string, detail: string): Value;
  /** Converts an operand or argument to a type. @throws `ConversionError` */
  convert(value: Value, type: Type): Value;
}
