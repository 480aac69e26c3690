import type { SourceText } from '../source/source-text.js';
import type { Value } from '../values/value.js';

/** Part of a source text, given by offsets; `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Content of a file or a block: arguments and blocks in source order. */
export interface Body extends Span {
  readonly source: SourceText;
  readonly attributes: readonly Attribute[];
  readonly blocks: readonly Block[];
}

/** `name = value`; starts with the name. */
export interface Attribute extends Span {
  readonly name: string;
  readonly nameEnd: number;
  readonly value: Expression;
}

/** `type "label" … { body }`. Starts with the type; the body starts with the opening brace. */
export interface Block extends Span {
  readonly type: string;
  readonly typeEnd: number;
  readonly labels: readonly Label[];
  readonly body: Body;
}

export interface Label extends Span {
  readonly text: string;
}

export type Expression =
  | Literal
  | Template
  | Variable
  | AttributeAccess
  | Index
  | Splat
  | Call
  | Tuple
  | ObjectConstructor
  | ForExpression
  | Unary
  | Binary
  | Conditional
  | Parentheses;

/** A number, a boolean, null, or a quoted string without templates. */
export interface Literal extends Span {
  readonly kind: 'literal';
  readonly value: Value;
  /** If set, errors refer to the string between the quotes. */
  readonly isQuoted?: boolean;
}

/** A quoted string or a heredoc with interpolations or directives. */
export interface Template extends Span {
  readonly kind: 'template';
  readonly parts: readonly TemplatePart[];
  /** Whether it consists of a single interpolation (`"${x}"`), and therefore has the value and type of the expression. */
  readonly isWrapper: boolean;
}
export type TemplatePart = TemplateText | Interpolation | IfDirective | ForDirective;
interface TemplateText {
  readonly kind: 'text';
  readonly text: string;
}
/** `${expression}`; the span includes the dollar sign and both braces. */
export interface Interpolation extends Span {
  readonly kind: 'interpolation';
  readonly expression: Expression;
}
interface IfDirective {
  readonly kind: 'if';
  readonly condition: Expression;
  readonly whenTrue: readonly TemplatePart[];
  readonly whenFalse: readonly TemplatePart[];
}
interface ForDirective {
  readonly kind: 'for';
  readonly key: string | undefined;
  readonly item: string;
  readonly collection: Expression;
  readonly parts: readonly TemplatePart[];
}

/** A bare name. */
interface Variable extends Span {
  readonly kind: 'variable';
  readonly name: string;
}
/** `target.name` */
interface AttributeAccess extends Span {
  readonly kind: 'attribute';
  readonly target: Expression;
  readonly name: string;
  /** From the dot to the end of the name. */
  readonly step: Span;
  /** See {@link rootOf}. */
  readonly root: string | undefined;
}
/** `target[key]`, or `target.0` */
export interface Index extends Span {
  readonly kind: 'index';
  readonly target: Expression;
  readonly key: Expression;
  /** From the opening to the closing bracket. */
  readonly step: Span;
  readonly root: string | undefined;
}
/** `target[*]` or `target.*`, with the accesses that apply to each element. */
export interface Splat extends Span {
  readonly kind: 'splat';
  readonly target: Expression;
  /** In order of application; each one with its own span. */
  readonly steps: readonly (
    | { readonly kind: 'attribute'; readonly name: string; readonly step: Span }
    | { readonly kind: 'index'; readonly key: Expression; readonly step: Span }
  )[];
  /** From the dot or bracket to the asterisk or closing bracket. */
  readonly step: Span;
}
export interface Call extends Span {
  readonly kind: 'call';
  readonly name: string;
  readonly nameSpan: Span;
  readonly openParenthesis: Span;
  readonly closeParenthesis: Span;
  readonly args: readonly Expression[];
  /** `f(list...)`: the elements of the last argument are passed as separate arguments. */
  readonly expandsLast: boolean;
}
interface Tuple extends Span {
  readonly kind: 'tuple';
  readonly items: readonly Expression[];
}
export interface ObjectConstructor extends Span {
  readonly kind: 'object';
  readonly items: readonly { readonly key: Expression; readonly value: Expression }[];
}
/** `[for v in c : e if cond]` or `{for k, v in c : key => value... if cond}` */
export interface ForExpression extends Span {
  readonly kind: 'for';
  readonly keyName: string | undefined;
  readonly itemName: string;
  readonly collection: Expression;
  /** Only if the loop creates an object. */
  readonly key: Expression | undefined;
  readonly value: Expression;
  readonly condition: Expression | undefined;
  /** Whether values with the same key are grouped in lists. */
  readonly groups: boolean;
}
export interface Unary extends Span {
  readonly kind: 'unary';
  readonly operator: '!' | '-';
  readonly operand: Expression;
}
export type BinaryOperator = '||' | '&&' | '==' | '!=' | '<' | '<=' | '>' | '>=' | '+' | '-' | '*' | '/' | '%';
export interface Binary extends Span {
  readonly kind: 'binary';
  readonly operator: BinaryOperator;
  readonly left: Expression;
  readonly right: Expression;
}
export interface Conditional extends Span {
  readonly kind: 'conditional';
  readonly condition: Expression;
  readonly whenTrue: Expression;
  readonly whenFalse: Expression;
}
interface Parentheses extends Span {
  readonly kind: 'parentheses';
  readonly inner: Expression;
}

export const nameOf = ({ start, nameEnd }: Attribute): Span => ({ start, end: nameEnd });
export const typeSpanOf = ({ start, typeEnd }: Block): Span => ({ start, end: typeEnd });
export const openBraceOf = ({ body: { start } }: Block): Span => ({ start, end: start + 1 });
/** Type and labels of a block. */
export const headOf = ({ start, labels, typeEnd }: Block): Span => ({ start, end: labels.at(-1)?.end ?? typeEnd });

/**
 * First name of a reference, which is a name followed only by `.name` accesses and indexes with literal keys.
 * `undefined` for all other expressions.
 */
export function rootOf(expression: Expression): string | undefined {
  switch (expression.kind) {
    case 'variable':
      return expression.name;
    case 'attribute':
    case 'index':
      return expression.root;
    default:
      return undefined;
  }
}
