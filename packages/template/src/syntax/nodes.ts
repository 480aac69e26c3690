import type { NumberLiteral } from './go-literals.js';

/** A node that produces output or controls it. `at` is its offset in the source. */
export type TemplateNode =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'action'; readonly pipeline: Pipeline }
  | Conditional
  | RangeNode
  | { readonly kind: 'template'; readonly at: number; readonly name: string; readonly pipeline: Pipeline | undefined }
  | { readonly kind: 'break' | 'continue' };

interface Conditional extends Branches {
  readonly kind: 'if' | 'with';
}

export interface RangeNode extends Branches {
  readonly kind: 'range';
}

interface Branches {
  readonly pipeline: Pipeline;
  readonly body: readonly TemplateNode[];
  readonly otherwise: readonly TemplateNode[];
}

/** A pipeline of commands, and the variables that receive its result. */
export interface Pipeline {
  readonly kind: 'pipeline';
  readonly at: number;
  /** Names with their dollar sign. */
  readonly variables: readonly string[];
  /** Whether this assigns to existing variables rather than declaring them. */
  readonly isAssignment: boolean;
  readonly commands: readonly Command[];
}

/** A function or method with its arguments, or a single value. */
export interface Command {
  readonly kind: 'command';
  readonly at: number;
  readonly operands: readonly [Operand, ...Operand[]];
}

export type Operand =
  | Pipeline
  | { readonly kind: 'function'; readonly at: number; readonly name: string }
  /** Fields of the dot. */
  | { readonly kind: 'field'; readonly at: number; readonly names: readonly string[] }
  | { readonly kind: 'variable'; readonly at: number; readonly name: string; readonly names: readonly string[] }
  /** Fields of another value. */
  | { readonly kind: 'chain'; readonly at: number; readonly of: Operand; readonly names: readonly string[] }
  | { readonly kind: 'dot' | 'nil'; readonly at: number }
  | { readonly kind: 'boolean'; readonly at: number; readonly value: boolean }
  | { readonly kind: 'string'; readonly at: number; readonly value: string; readonly source: string }
  | ({ readonly kind: 'number'; readonly at: number; readonly source: string } & NumberLiteral);

/** Formats a node for error messages. */
export function describeNode(node: Operand | Command): string {
  switch (node.kind) {
    case 'command':
      return node.operands.map(describeOperand).join(' ');
    case 'pipeline': {
      const sign = node.isAssignment ? ' = ' : ' := ';
      const variables = node.variables.length === 0 ? '' : `${node.variables.join(', ')}${sign}`;
      return variables + node.commands.map(describeNode).join(' | ');
    }
    case 'function':
      return node.name;
    case 'field':
      return `.${node.names.join('.')}`;
    case 'variable':
      return [node.name, ...node.names].join('.');
    case 'chain':
      return `${describeOperand(node.of)}.${node.names.join('.')}`;
    case 'dot':
      return '.';
    case 'nil':
      return 'nil';
    case 'boolean':
      return `${node.value}`;
    case 'string':
    case 'number':
      return node.source;
  }
}

const describeOperand = (node: Operand): string =>
  node.kind === 'pipeline' ? `(${describeNode(node)})` : describeNode(node);
