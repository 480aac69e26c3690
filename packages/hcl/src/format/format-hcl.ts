import { hasErrors, type Diagnostic } from '../diagnostics/diagnostic.js';
import { countCharacters, SourceText } from '../source/source-text.js';
import { parseBody } from '../syntax/body-parser.js';
import { linesOfTokens, type FormatToken } from './format-tokens.js';

/** Symbols without spaces around them. */
const TIGHT = new Set(['.', '::']);

/** A formatted text, in which only whitespace has changed. `formatted` is `undefined` if the text is not valid HCL. */
export interface FormattedHcl {
  readonly formatted: string | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

export function formatHcl(text: string, name = 'input.hcl'): FormattedHcl {
  const source = new SourceText(name, text);
  const { diagnostics } = parseBody(source);
  if (hasErrors(diagnostics)) return { formatted: undefined, diagnostics };
  const lines = linesOfTokens(source.text).map(layOut);
  indent(lines);
  alignColumn(lines, 'value');
  alignColumn(lines, 'comment');
  const lineEnd = source.text.includes('\r\n') ? '\r\n' : '\n';
  return { formatted: lines.map(formatLine).join(lineEnd), diagnostics };
}

/** A line, split into the parts that are aligned with adjacent lines. */
interface Line {
  readonly tokens: readonly FormatToken[];
  /** Up to the equals sign of an argument, or the whole line. */
  readonly head: string;
  /** From the equals sign on. */
  readonly value: string;
  readonly comment: string;
  indentation: number;
  /** Number of spaces before the value and the comment. */
  readonly gap: { value: number; comment: number };
}

function layOut(tokens: readonly FormatToken[]): Line {
  const equals = positionOfEquals(tokens);
  const last = tokens.at(-1);
  const hasComment = last?.kind === 'comment' && !last.text.startsWith('/*') && tokens.length > 1;
  const code = hasComment ? tokens.slice(0, -1) : tokens;
  return {
    tokens,
    head: spaced(equals === -1 ? code : code.slice(0, equals)),
    value: equals === -1 ? '' : spaced(code.slice(equals)),
    comment: hasComment ? last.text : '',
    indentation: 0,
    gap: { value: equals === -1 ? 0 : 1, comment: hasComment ? 1 : 0 },
  };
}

/** Position of the equals sign after a name or a key; -1 if there is none. */
function positionOfEquals(tokens: readonly FormatToken[]): number {
  let depth = 0;
  return tokens.findIndex(({ kind, text }) => {
    if (kind === 'open' || kind === 'begin') depth += 1;
    else if (kind === 'close' || kind === 'end') depth -= 1;
    return depth === 0 && text === '=';
  });
}

function spaced(tokens: readonly FormatToken[]): string {
  return tokens.map((token, index) => (needsSpace(tokens, index) ? ` ${token.text}` : token.text)).join('');
}

/** Number of brackets that a line opens, minus those that it closes. */
const openedBy = (tokens: readonly FormatToken[]): number =>
  tokens.reduce((sum, { kind }) => sum + (kind === 'open' ? 1 : kind === 'close' ? -1 : 0), 0);

/** Indents by two spaces for each line with brackets that are still open, whatever their number. */
function indent(lines: readonly Line[]): void {
  const open: number[] = [];
  for (const line of lines) {
    const change = openedBy(line.tokens);
    let closed = -Math.min(change, 0);
    while (closed > 0 && open.length > 0) {
      const innermost = open.pop() as number;
      if (innermost > closed) open.push(innermost - closed);
      closed -= Math.min(innermost, closed);
    }
    line.indentation = 2 * open.length;
    if (change > 0) open.push(change);
  }
}

/** Aligns the values or the comments of consecutive lines. */
function alignColumn(lines: readonly Line[], part: 'value' | 'comment'): void {
  let group: Line[] = [];
  const finish = (): void => {
    const widths = group.map((line) => countCharacters(before(line, part)));
    const widest = Math.max(0, ...widths);
    for (const [index, line] of group.entries()) line.gap[part] = widest - (widths[index] as number) + 1;
    group = [];
  };
  for (const line of lines) {
    if (line[part] === '' || (part === 'value' && goesOn(line))) finish();
    else group.push(line);
  }
  finish();
}

/** Whether the value of a line continues on the next one. */
const goesOn = ({ tokens }: Line): boolean => openedBy(tokens) > 0;

const before = (line: Line, part: 'value' | 'comment'): string =>
  ' '.repeat(line.indentation) + (part === 'value' ? line.head : code(line));

const code = ({ head, value, gap }: Line): string => head + ' '.repeat(gap.value) + value;

const formatLine = (line: Line): string => {
  const text = code(line) + ' '.repeat(line.gap.comment) + line.comment;
  return text === '' ? '' : ' '.repeat(line.indentation) + text;
};

/** Whether there is a space before a token of a line. */
function needsSpace(tokens: readonly FormatToken[], index: number): boolean {
  const token = tokens[index];
  const before = tokens[index - 1];
  if (token === undefined || before === undefined) return false;
  if (token.kind === 'begin' || before.kind === 'end') return false;
  if (before.kind === 'begin') return token.text === '{';
  if (token.kind === 'end') return before.text === '}';
  if (TIGHT.has(token.text) || TIGHT.has(before.text) || token.text === ',' || token.text === '...') return false;
  if (before.text === '{') return token.text !== '}';
  if (token.text === '}') return true;
  if (before.kind === 'open' || token.kind === 'close') return before.text === ',';
  if (isUnary(tokens, index - 1)) return false;
  // A function call or an index.
  if (token.text === '(') return before.kind !== 'word';
  if (token.text === '[') return before.kind === 'sign' || before.kind === 'comment' || before.text === 'in';
  return true;
}

/** Whether a minus or an exclamation mark is a unary operator. */
function isUnary(tokens: readonly FormatToken[], index: number): boolean {
  const token = tokens[index];
  if (token?.text === '!') return true;
  if (token?.text !== '-') return false;
  const before = tokens[index - 1];
  return before === undefined || before.kind === 'sign' || before.kind === 'open' || before.kind === 'begin';
}
