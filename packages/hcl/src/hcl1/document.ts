import { SteppeError, shortenQuoted } from '@steppe/values/browser/internal';

/** A position in a source text. Both numbers start at 1; columns are characters. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** A value as written. Numbers keep their text, so that no precision is lost before they are converted. */
export type Hcl1Value =
  | { readonly kind: 'string'; readonly text: string; readonly at: Position }
  | { readonly kind: 'number'; readonly value: number; readonly text: string; readonly at: Position }
  | { readonly kind: 'bool'; readonly value: boolean; readonly at: Position }
  | { readonly kind: 'null'; readonly at: Position }
  | { readonly kind: 'list'; readonly items: readonly Hcl1Value[]; readonly at: Position }
  | Hcl1Object;

export interface Hcl1Object {
  readonly kind: 'object';
  /** In source order; keys may be repeated. */
  readonly entries: readonly Hcl1Entry[];
  readonly at: Position;
}

/** `key = value`, or a block `key "label" … { … }`, whose value is an object. */
export interface Hcl1Entry {
  readonly key: string;
  readonly labels: readonly string[];
  readonly value: Hcl1Value;
  readonly at: Position;
}

/** The source is neither HCL version 1 nor JSON. Message: `At <line>:<column>: <problem>`. */
export interface Hcl1SyntaxDetail {
  readonly code: 'HCL_SYNTAX';
  readonly at: Position;
  readonly problem: string;
}

export function syntaxError(at: Position, what: string): SteppeError<Hcl1SyntaxDetail> {
  const problem = shortenQuoted(what);
  return new SteppeError({ code: 'HCL_SYNTAX', at, problem }, `At ${at.line}:${at.column}: ${problem}`);
}

/** Maximum length of a source text in characters, and maximum nesting depth, so that no input can exhaust the stack. */
export const MAX_SOURCE_LENGTH = 8 * 1024 * 1024;
export const MAX_DEPTH = 100;
