import { errorMessage, goQuote } from '@steppe/values';
import { Scope } from '../values/scope.js';
import { parseNumber, unquoteGo } from './go-literals.js';
import type { Command, Operand, Pipeline, TemplateNode } from './nodes.js';
import { scanTemplate, type Delimiters, type Token } from './scanner.js';
import { syntaxError, tooLarge } from './template-error.js';

export interface ParseOptions {
  readonly delimiters: Delimiters;
  /** Whether a function exists. */
  readonly hasFunction: (name: string) => boolean;
}

/** The main template has an empty name; the others come from `define` and `block`. */
export type ParsedTemplates = ReadonlyMap<string, readonly TemplateNode[]>;

/** Maximum nesting depth of blocks and parentheses. */
const MAX_DEPTH = 500;

/** How a list of nodes ended. */
type ListEnd = 'end' | 'else' | 'end of text';

/** @throws TEMPLATE_SYNTAX, TEMPLATE_TOO_LARGE */
export const parseTemplate = (source: string, options: ParseOptions): ParsedTemplates =>
  new Parser(source, options).run();

class Parser {
  readonly #source: string;
  readonly #tokens: readonly Token[];
  readonly #hasFunction: ParseOptions['hasFunction'];
  readonly #templates = new Map<string, readonly TemplateNode[]>();
  #next = 0;
  #variables = new Scope(null);
  #ranges = 0;
  #depth = 0;

  constructor(source: string, { delimiters, hasFunction }: ParseOptions) {
    this.#source = source;
    this.#tokens = scanTemplate(source, delimiters);
    this.#hasFunction = hasFunction;
  }

  run(): ParsedTemplates {
    const { nodes, end } = this.#parseList({ isTop: true });
    if (end !== 'end of text') throw this.#error(`unexpected {{${end}}}`);
    this.#templates.set('', nodes);
    return this.#templates;
  }

  /** Reads nodes up to `end` or `else`, or to the end of the text at the top level. */
  #parseList({ isTop = false } = {}): { readonly nodes: readonly TemplateNode[]; readonly end: ListEnd } {
    const nodes: TemplateNode[] = [];
    for (;;) {
      const token = this.#take();
      if (token.kind === 'text') nodes.push({ kind: 'text', text: token.text });
      else if (token.kind === 'end') {
        if (!isTop) throw this.#error('unexpected EOF');
        return { nodes, end: 'end of text' };
      } else {
        const found = this.#parseAction({ isTop });
        if (typeof found === 'string') return { nodes, end: found };
        if (found !== undefined) nodes.push(found);
      }
    }
  }

  /** Reads an action after its left delimiter. @returns `undefined` for a definition */
  #parseAction({ isTop }: { readonly isTop: boolean }): TemplateNode | ListEnd | undefined {
    this.#skipSpace();
    const { kind, text } = this.#peek();
    const keyword = kind === 'word' ? text : '';
    switch (keyword) {
      case 'if':
      case 'with':
      case 'range':
        return this.#parseControl(keyword);
      case 'end':
        this.#take();
        this.#close('end');
        return 'end';
      case 'else':
        this.#take();
        return 'else';
      case 'template':
        return this.#parseCall();
      case 'block':
        return this.#parseBlock();
      case 'define':
        if (!isTop) throw this.#error('unexpected {{define}}');
        this.#parseDefine();
        return undefined;
      case 'break':
      case 'continue':
        this.#take();
        this.#close(`{{${keyword}}}`);
        if (this.#ranges === 0) throw this.#error(`{{${keyword}}} outside {{range}}`);
        return { kind: keyword };
      default: {
        const pipeline = this.#parsePipeline('command');
        this.#close('command');
        return { kind: 'action', pipeline };
      }
    }
  }

  #parseControl(kind: 'if' | 'with' | 'range'): TemplateNode {
    this.#take();
    return this.#parseWithin(() => {
      const pipeline = this.#parsePipeline(kind);
      this.#close(kind);
      if (kind === 'range') this.#ranges += 1;
      const { nodes: body, end } = this.#parseList();
      if (kind === 'range') this.#ranges -= 1;
      const otherwise = end === 'else' ? this.#parseOtherwise(kind) : [];
      return { kind, pipeline, body, otherwise };
    });
  }

  /** Reads what follows `else`, with the end of the whole block. */
  #parseOtherwise(kind: 'if' | 'with' | 'range'): readonly TemplateNode[] {
    this.#skipSpace();
    const next = this.#peek();
    // `else if` and `else with` continue a block of the same kind and share its end.
    if (kind !== 'range' && next.kind === 'word' && next.text === kind) return [this.#parseControl(kind)];
    this.#close('else');
    const { nodes, end } = this.#parseList();
    if (end !== 'end') throw this.#error(`expected end; found {{${end}}}`);
    return nodes;
  }

  #parseCall(): TemplateNode {
    this.#take();
    this.#skipSpace();
    const { at } = this.#peek();
    const name = this.#parseQuotedName('template clause');
    this.#skipSpace();
    const pipeline = this.#peek().kind === 'right delimiter' ? undefined : this.#parsePipeline('template clause');
    this.#close('template clause');
    return { kind: 'template', at, name, pipeline };
  }

  /** Defines a template and calls it in the same place. */
  #parseBlock(): TemplateNode {
    this.#take();
    this.#skipSpace();
    const { at } = this.#peek();
    const name = this.#parseQuotedName('block clause');
    const pipeline = this.#parsePipeline('block clause');
    this.#close('block clause');
    this.#parseBody(name);
    return { kind: 'template', at, name, pipeline };
  }

  #parseDefine(): void {
    this.#take();
    const name = this.#parseQuotedName('define clause');
    this.#close('define clause');
    this.#parseBody(name);
  }

  /** Reads the body of a named template, which sees no variables from outside. */
  #parseBody(name: string): void {
    const [variables, ranges] = [this.#variables, this.#ranges];
    this.#variables = new Scope(null);
    this.#ranges = 0;
    const { nodes, end } = this.#parseWithin(() => this.#parseList());
    if (end !== 'end') throw this.#error(`unexpected {{${end}}} in define clause`);
    this.#variables = variables;
    this.#ranges = ranges;
    const isEmpty = nodes.every((node) => node.kind === 'text' && node.text.trim() === '');
    const before = this.#templates.get(name);
    if (before !== undefined && before.length > 0 && !isEmpty) {
      throw this.#error(`template: multiple definition of template ${goQuote(name)}`);
    }
    if (before === undefined || !isEmpty) this.#templates.set(name, nodes);
  }

  #parseQuotedName(context: string): string {
    this.#skipSpace();
    const token = this.#take();
    if (token.kind !== 'string' && token.kind !== 'raw string') throw this.#unexpected(token, context);
    return this.#unquote(token);
  }

  #parsePipeline(context: string): Pipeline {
    this.#skipSpace();
    const { at } = this.#peek();
    const { variables, isAssignment } = this.#parseDeclarations(context);
    const commands: Command[] = [];
    for (;;) {
      this.#skipSpace();
      const { kind, text } = this.#peek();
      if (kind === 'right delimiter' || (kind === 'punctuation' && text === ')')) break;
      commands.push(this.#parseCommand());
    }
    if (commands.length === 0) throw this.#error(`missing value for ${context}`);
    const constant = commands.slice(1).findIndex(({ operands: [first] }) => CONSTANTS.has(first.kind));
    if (constant !== -1) throw this.#error(`non executable command in pipeline stage ${constant + 2}`);
    return { kind: 'pipeline', at, variables, isAssignment, commands };
  }

  /** Reads `$x :=`, `$x =` and, for ranges, `$i, $x :=`. */
  #parseDeclarations(context: string): Pick<Pipeline, 'variables' | 'isAssignment'> {
    const names: string[] = [];
    const start = this.#next;
    for (;;) {
      this.#skipSpace();
      const token = this.#peek();
      if (token.kind !== 'variable') break;
      this.#take();
      this.#skipSpace();
      const sign = this.#peek();
      const isSign = sign.kind === 'punctuation';
      if (isSign && (sign.text === ':=' || sign.text === '=')) {
        this.#take();
        names.push(token.text);
        for (const name of names) this.#variables.declare(name, null);
        return { variables: names, isAssignment: sign.text === '=' };
      }
      if (!isSign || sign.text !== ',') break;
      if (context !== 'range' || names.length > 0) throw this.#error(`too many declarations in ${context}`);
      names.push(token.text);
      this.#take();
    }
    if (names.length > 0) throw this.#error('range can only initialize variables');
    this.#next = start;
    return { variables: [], isAssignment: false };
  }

  #parseCommand(): Command {
    this.#skipSpace();
    const { at } = this.#peek();
    const operands: Operand[] = [];
    for (;;) {
      this.#skipSpace();
      const operand = this.#parseOperand();
      if (operand !== undefined) operands.push(operand);
      const token = this.#peek();
      if (token.kind === 'space') continue;
      if (token.kind === 'right delimiter' || (token.kind === 'punctuation' && token.text === ')')) break;
      this.#take();
      if (token.kind !== 'punctuation' || token.text !== '|') throw this.#unexpected(token, 'operand');
      this.#skipSpace();
      if (this.#peek().text === '|') throw this.#unexpected(this.#take(), 'command');
      if (this.#peek().kind === 'right delimiter') throw this.#error('missing value for command');
      break;
    }
    const [first, ...others] = operands;
    if (first === undefined) throw this.#error('empty command');
    return { kind: 'command', at, operands: [first, ...others] };
  }

  /** Reads a value with the fields that follow it directly. */
  #parseOperand(): Operand | undefined {
    const value = this.#parseValue();
    const { at } = this.#peek();
    const names: string[] = [];
    while (this.#peek().kind === 'field') names.push(this.#take().text.slice(1));
    if (value === undefined || names.length === 0) return value;
    switch (value.kind) {
      case 'field':
      case 'variable':
        return { ...value, at, names: [...value.names, ...names] };
      case 'boolean':
      case 'string':
      case 'number':
      case 'nil':
      case 'dot':
        throw this.#error(`unexpected . after term ${goQuote(this.#source.slice(value.at, at))}`);
      default:
        return { kind: 'chain', at, of: value, names };
    }
  }

  #parseValue(): Operand | undefined {
    const token = this.#peek();
    const { at, kind, text } = token;
    switch (kind) {
      case 'word':
        this.#take();
        return this.#parseWord(token);
      case 'dot':
        this.#take();
        return { kind: 'dot', at };
      case 'variable':
        this.#take();
        if (!this.#variables.has(text)) throw this.#error(`undefined variable ${goQuote(text)}`);
        return { kind: 'variable', at, name: text, names: [] };
      case 'field':
        this.#take();
        return { kind: 'field', at, names: [text.slice(1)] };
      case 'number':
        this.#take();
        return { kind: 'number', at, source: text, ...this.#checked(() => parseNumber(text)) };
      case 'character':
        this.#take();
        return { kind: 'number', at, source: text, ...this.#character(text) };
      case 'string':
      case 'raw string':
        this.#take();
        return { kind: 'string', at, source: text, value: this.#unquote(token) };
      case 'punctuation':
        return text === '(' ? this.#parseParenthesized() : undefined;
      default:
        return undefined;
    }
  }

  #parseWord({ at, text }: Token): Operand {
    if (text === 'true' || text === 'false') return { kind: 'boolean', at, value: text === 'true' };
    if (text === 'nil') return { kind: 'nil', at };
    if (KEYWORDS.has(text)) throw this.#error(`unexpected <${text}> in operand`);
    if (!this.#hasFunction(text)) throw this.#error(`function ${goQuote(text)} not defined`);
    return { kind: 'function', at, name: text };
  }

  #parseParenthesized(): Operand {
    this.#take();
    return this.#parseWithin(() => {
      const pipeline = this.#parsePipeline('parenthesized pipeline');
      const token = this.#take();
      if (token.text !== ')') throw this.#unexpected(token, 'parenthesized pipeline');
      return pipeline;
    });
  }

  #character(source: string): { readonly integer: bigint; readonly float: number } {
    const text = unquoteGo(source.slice(1, -1), "'") ?? '';
    const point = text.codePointAt(0);
    if (point === undefined || String.fromCodePoint(point) !== text) {
      throw this.#error(`malformed character constant: ${source}`);
    }
    return { integer: BigInt(point), float: point };
  }

  #unquote({ kind, text }: Token): string {
    const inside = text.slice(1, -1);
    if (kind === 'raw string') return inside.replaceAll('\r', '');
    const value = unquoteGo(inside, '"');
    if (value === undefined) throw this.#error('invalid syntax');
    return value;
  }

  /** Ends an action. */
  #close(context: string): void {
    this.#skipSpace();
    const token = this.#take();
    if (token.kind !== 'right delimiter') throw this.#unexpected(token, context);
  }

  /** Enters a nested scope: limits the depth, and drops the variables declared inside afterwards. */
  #parseWithin<T>(read: () => T): T {
    const count = this.#variables.size;
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) throw tooLarge(`template has more than ${MAX_DEPTH} levels of nested blocks`);
    const result = read();
    this.#depth -= 1;
    this.#variables.truncate(count);
    return result;
  }

  #skipSpace(): void {
    while (this.#peek().kind === 'space') this.#next += 1;
  }

  #peek(): Token {
    const token = this.#tokens[Math.min(this.#next, this.#tokens.length - 1)];
    if (token === undefined) throw new Error('a template has at least one token');
    if (token.kind === 'error') {
      this.#next += 1;
      throw this.#error(token.text);
    }
    return token;
  }

  #take(): Token {
    const token = this.#peek();
    this.#next += 1;
    return token;
  }

  #checked<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      throw this.#error(errorMessage(error));
    }
  }

  #unexpected({ kind, text }: Token, context: string): Error {
    const what = kind === 'end' ? 'EOF' : goQuote(text);
    return this.#error(`unexpected ${what} in ${context}`);
  }

  /** An error in the line of the token that was read last. */
  #error(message: string): Error {
    const last = this.#tokens[Math.min(Math.max(this.#next - 1, 0), this.#tokens.length - 1)];
    return syntaxError(this.#source.slice(0, last?.at ?? 0).split('\n').length, message);
  }
}

const CONSTANTS: ReadonlySet<Operand['kind']> = new Set(['boolean', 'dot', 'nil', 'number', 'string']);
const KEYWORDS = new Set(['block', 'break', 'continue', 'define', 'else', 'end', 'if', 'range', 'template', 'with']);
