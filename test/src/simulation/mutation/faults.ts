// Finds the places for small faults in a source file, and plants them behind a switch.
import { parseSync, type Node } from 'oxc-parser';

/** Replaces the characters from `start` to `end`. */
interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** The order among the edits at one place. */
  readonly rank: number;
}

export interface Fault {
  readonly file: string;
  readonly line: number;
  readonly kind: 'flipped comparison' | 'dropped condition' | 'off by one';
  readonly description: string;
  /** The edits that let `plant(id, right, wrong)` choose the value. */
  readonly edits: (id: number) => readonly Edit[];
}

const BOUNDARIES: Readonly<Record<string, string>> = { '<': '<=', '<=': '<', '>': '>=', '>=': '>' };
const isComparison = (operator: string): boolean => operator in BOUNDARIES || operator === '===' || operator === '!==';
const PREDICATE = /(?:^|[.#])(?:(?:is|has|may|can|awaits|needs|holds|keeps|uses)[A-Z]\w*|has|some|every|includes)$/;
const FUNCTIONS = new Set(['FunctionDeclaration', 'FunctionExpression', 'ArrowFunctionExpression']);

export function findFaults(file: string, source: string): readonly Fault[] {
  const faults: Fault[] = [];
  const textOf = ({ start, end }: Node): string => source.slice(start, end).replaceAll(/\s+/g, ' ');
  const add = (node: Node, kind: Fault['kind'], change: string, edits: Fault['edits']): void => {
    const line = source.slice(0, node.start).split('\n').length;
    faults.push({ file, line, kind, description: `${textOf(node).slice(0, 100)}  →  ${change}`, edits });
  };
  const wrap = (node: Node, kind: Fault['kind'], change: string, wrong: string): void =>
    add(node, kind, change, (id) => [open(node, `((it: any) => plant(${id}, it, ${wrong}))(`), close(node)]);
  const isCondition = (node: Node): boolean => {
    if (node.type === 'ParenthesizedExpression') return isCondition(node.expression);
    if (node.type === 'BinaryExpression') return isComparison(node.operator);
    if (node.type === 'UnaryExpression') return node.operator === '!';
    return PREDICATE.test(textOf(node.type === 'CallExpression' ? node.callee : node));
  };
  const examine = (node: Node): void => {
    // The type checker would refuse to drop a test for `undefined`.
    const isDroppable = (each: Node): boolean => isCondition(each) && !textOf(each).endsWith('undefined');
    if (node.type === 'LogicalExpression' && node.operator !== '??') {
      const neutral = node.operator === '&&';
      for (const side of [node.left, node.right].filter(isDroppable))
        wrap(side, 'dropped condition', `${neutral}`, `Boolean(it) === ${neutral} ? it : ${neutral}`);
    } else if (node.type === 'IfStatement' && node.alternate === null && isDroppable(node.test)) {
      wrap(node.test, 'dropped condition', 'false', 'it && false');
    } else if (node.type === 'BinaryExpression') {
      const { left, operator, right } = node;
      const boundary = BOUNDARIES[operator];
      if (isComparison(operator)) wrap(node, 'flipped comparison', 'its opposite', '!it');
      if ((operator === '+' || operator === '-') && textOf(right) === '1')
        wrap(node, 'off by one', textOf(left), `it ${operator} -1`);
      if (boundary === undefined) return;
      add(node, 'off by one', boundary, (id) => [
        {
          ...open(node, `((a: any, b: any) => plant(${id}, a ${operator} b, a ${boundary} b))(`),
          rank: 0.5 - node.end,
        },
        { start: left.end, end: right.start, text: ', ', rank: 0 },
        close(node),
      ]);
    }
  };
  // Code outside of functions runs before a fault can be switched on.
  const visit = (value: unknown, isInFunction: boolean): void => {
    if (typeof value !== 'object' || value === null) return;
    const node = value as Node;
    if (isInFunction) examine(node);
    for (const child of Object.values(value)) visit(child, isInFunction || FUNCTIONS.has(node.type));
  };
  visit(parseSync(file, source).program, false);
  return faults;
}

/** The call around a longer expression opens first. */
const open = ({ start, end }: Node, text: string): Edit => ({ start, end: start, text, rank: -end });
const close = ({ end }: Node): Edit => ({ start: end, end, text: ')', rank: -Number.MAX_SAFE_INTEGER });

/** @param faults - with their ids */
export const withFaults = (source: string, faults: readonly (readonly [number, Fault])[]): string =>
  faults
    .flatMap(([id, { edits }]) => edits(id))
    .toSorted((a, b) => b.start - a.start || b.rank - a.rank)
    .reduce((text, edit) => text.slice(0, edit.start) + edit.text + text.slice(edit.end), source);
