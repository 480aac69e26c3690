import { formatRange, type Diagnostic } from '../diagnostics/diagnostic.js';
import type { SourceText } from '../source/source-text.js';
import { ExpressionParser } from './expression-parser.js';
import { nameOf, type Attribute, type Block, type Body, type Label, type Span } from './nodes.js';
import type { TokenKind } from './scanner.js';
import { SyntaxProblem, TokenProblem, TokenReader, TooComplexError } from './token-reader.js';

/** After this many problems, the rest of a file is not parsed, because it would hardly reveal new ones. */
const MAX_PROBLEMS = 20;

export interface ParsedBody {
  /** Everything that could be parsed; complete if there are no errors. */
  readonly body: Body;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Parses HCL 2 into arguments and blocks. After an error it continues with the next argument or block, so that most
 * problems are found at once. The time is proportional to the length of the text.
 */
export function parseBody(source: SourceText): ParsedBody {
  return new BodyParser(source).parse();
}

class BodyParser {
  readonly #reader: TokenReader;
  readonly #expressions: ExpressionParser;
  /** Problems with single tokens. They come first, because they often explain the others. */
  readonly #tokenProblems: Diagnostic[] = [];
  readonly #diagnostics: Diagnostic[] = [];

  constructor(source: SourceText) {
    this.#reader = new TokenReader(source);
    this.#expressions = new ExpressionParser(this.#reader);
  }

  parse(): ParsedBody {
    const reader = this.#reader;
    const attributes: Attribute[] = [];
    const blocks: Block[] = [];
    try {
      reader.take();
      this.#parseItems('end', attributes, blocks);
    } catch (error) {
      if (!(error instanceof TooComplexError)) throw error;
      this.#diagnostics.push(error.diagnostic);
    }
    const { source } = reader;
    return {
      body: { source, attributes, blocks, start: 0, end: source.text.length },
      diagnostics: [...this.#tokenProblems, ...this.#diagnostics],
    };
  }

  /** Reads up to the closing brace or the end of the file, which is not consumed. */
  #parseItems(closing: '}' | 'end', attributes: Attribute[], blocks: Block[]): void {
    const reader = this.#reader;
    const seen = new Map<string, Attribute>();
    for (;;) {
      reader.skipNewlines();
      if (reader.at(closing) || reader.at('end')) return;
      const { nesting } = reader;
      try {
        const item = this.#parseItem();
        if ('body' in item) blocks.push(item);
        else {
          this.#assertNew(item, seen);
          attributes.push(item);
        }
        this.#requireNewline('body' in item);
      } catch (error) {
        if (!(error instanceof SyntaxProblem)) throw error;
        this.#report(error);
        this.#recover(nesting);
        reader.nesting = nesting;
      }
    }
  }

  #report(error: SyntaxProblem): void {
    (error instanceof TokenProblem ? this.#tokenProblems : this.#diagnostics).push(error.diagnostic);
    if (this.#tokenProblems.length + this.#diagnostics.length >= MAX_PROBLEMS) {
      const { span } = this.#reader;
      throw new TooComplexError(this.#reader.problem(span, 'Too many errors', 'The rest of the file was not read.'));
    }
  }

  /** Skips the rest of an invalid argument or block. @param nesting - nesting depth around it */
  #recover(nesting: number): void {
    const { scanner } = this.#reader;
    scanner.skipsNewlines = false;
    let depth = this.#reader.nesting - nesting;
    const openTexts = this.#reader.takeOpenTexts();
    const heredoc = openTexts.find(({ after }) => after !== undefined);
    let texts = openTexts.length;
    if (heredoc?.after !== undefined) {
      scanner.jump(heredoc.after(scanner.start));
      scanner.next();
      depth = heredoc.nesting - nesting;
      texts = 0;
    }
    for (;;) {
      if (texts > 0 && scanner.kind === '}') {
        // The end of an interpolation. The rest of its text is not code.
        texts -= 1;
        depth -= 1;
        scanner.jump(endOfQuoted(scanner.text, scanner.end));
        scanner.next();
        continue;
      }
      switch (scanner.kind) {
        case 'end':
          return;
        case 'newline':
          if (depth <= 0) return;
          break;
        case '{':
        case '[':
        case '(':
          depth += 1;
          break;
        case '}':
        case ']':
        case ')':
          if (depth <= 0 && scanner.kind === '}') return;
          depth -= 1;
          break;
        case 'quote':
          if (this.#reader.atUnclosedQuote()) this.#noteTokenProblem();
          scanner.jump(endOfQuoted(scanner.text, scanner.end));
          break;
        case 'invalid':
          this.#noteTokenProblem();
          break;
        default:
      }
      scanner.next();
    }
  }

  /** Records the current token if it would be invalid anywhere. */
  #noteTokenProblem(): void {
    const problem = this.#reader.unexpected('', '');
    const isKnown = this.#tokenProblems.some(({ range }) => range?.start === problem.diagnostic.range?.start);
    if (problem instanceof TokenProblem && !isKnown) this.#report(problem);
  }

  #parseItem(): Attribute | Block {
    const reader = this.#reader;
    if (reader.at('quote')) {
      throw reader.unexpected('Invalid argument name', 'Argument names must not be quoted.');
    }
    if (!reader.at('identifier')) {
      throw reader.unexpected(
        'Argument or block definition required',
        'An argument or block definition is required here.',
      );
    }
    const name = reader.scanner.word;
    const nameSpan = reader.take();
    switch (reader.kind) {
      case '=': {
        reader.take();
        const value = this.#expressions.parse();
        return { name, nameEnd: nameSpan.end, value, start: nameSpan.start, end: value.end };
      }
      case '{':
      case 'quote':
      case 'identifier':
        return this.#parseBlock(name, nameSpan);
      default:
        throw reader.unexpected('Argument or block definition required', NEEDS_VALUE, nameSpan);
    }
  }

  #parseBlock(type: string, typeSpan: Span): Block {
    const reader = this.#reader;
    const labels: Label[] = [];
    while (!reader.at('{')) labels.push(this.#parseLabel());
    const openBrace = reader.span;
    const attributes: Attribute[] = [];
    const blocks: Block[] = [];
    let closeBrace = openBrace;
    reader.inside(false, () => {
      if (reader.at('newline')) this.#parseItems('}', attributes, blocks);
      else if (!reader.at('}')) attributes.push(this.#parseOnlyArgument());
      if (!reader.at('}')) {
        throw new SyntaxProblem(
          reader.problem(
            openBrace,
            'Unclosed configuration block',
            'There is no closing brace for this block before the end of the file. This may be caused by incorrect brace nesting elsewhere in this file.',
          ),
        );
      }
      closeBrace = reader.span;
    });
    const { source } = reader;
    const body = { source, attributes, blocks, start: openBrace.start, end: closeBrace.end };
    return { type, typeEnd: typeSpan.end, labels, body, start: typeSpan.start, end: closeBrace.end };
  }

  #parseLabel(): Label {
    const reader = this.#reader;
    if (reader.at('identifier')) {
      const text = reader.scanner.word;
      return { text, ...reader.take() };
    }
    if (!reader.at('quote')) {
      throw reader.unexpected('Invalid block definition', whyNoBlock(reader.kind));
    }
    const found = this.#expressions.templates.quoted();
    const { start, end } = found;
    if (found.kind === 'literal' && found.value.kind === 'text') return { text: found.value.text, start, end };
    const at = reader.source.text.slice(start, end).search(/(?<!\$)\$\{|(?<!%)%\{/);
    const sign = reader.source.text[start + at] ?? '$';
    throw new SyntaxProblem(
      reader.problem(
        { start: start + at, end: start + at + 2 },
        'Invalid string literal',
        `Template sequences are not allowed in this string. To include a literal "${sign}", double it (as "${sign}${sign}") to escape it.`,
      ),
    );
  }

  /** Reads the content of a single-line block. */
  #parseOnlyArgument(): Attribute {
    const reader = this.#reader;
    const { start } = reader.span;
    const name = reader.scanner.word;
    if (!reader.at('identifier')) {
      throw reader.unexpected(
        'Argument or block definition required',
        'An argument or block definition is required here.',
      );
    }
    const item = reader.take();
    if (!reader.at('=') && !reader.at('{') && !reader.at('quote') && !reader.at('identifier')) {
      throw reader.unexpected('Argument or block definition required', NEEDS_VALUE, item);
    }
    if (!reader.at('=')) {
      throw reader.unexpected(
        'Argument definition required',
        `A single-line block definition can contain only a single argument. If you meant to define argument ${JSON.stringify(name)}, use an equals sign to assign it a value. To define a nested block, place it on a line of its own within its parent block.`,
        { start, end: reader.span.end },
      );
    }
    reader.take();
    const value = this.#expressions.parse();
    if (!reader.at('}')) {
      throw reader.unexpected(
        'Invalid single-argument block definition',
        reader.at('newline')
          ? "An argument definition on the same line as its containing block creates a single-line block definition, which must also be closed on the same line. Place the block's closing brace immediately after the argument definition."
          : 'Single-line block syntax can include only one argument definition. To define multiple arguments, use the multi-line block syntax with one argument definition per line.',
      );
    }
    return { name, nameEnd: item.end, value, start, end: value.end };
  }

  #assertNew(attribute: Attribute, seen: Map<string, Attribute>): void {
    const { name } = attribute;
    const before = seen.get(name);
    if (before === undefined) {
      seen.set(name, attribute);
      return;
    }
    const { source } = this.#reader;
    const place = formatRange({ source, ...nameOf(before) });
    this.#report(
      new SyntaxProblem(
        this.#reader.problem(
          nameOf(attribute),
          'Attribute redefined',
          `The argument ${JSON.stringify(name)} was already set at ${place}. Each argument may be set only once.`,
        ),
      ),
    );
  }

  #requireNewline(isBlock: boolean): void {
    const reader = this.#reader;
    if (reader.at('newline') || reader.at('end')) return;
    if (isBlock) {
      throw reader.unexpected('Missing newline after block definition', 'A block definition must end with a newline.');
    }
    if (reader.at(',')) {
      throw reader.unexpected(
        'Unexpected comma after argument',
        'Argument definitions must be separated by newlines, not commas. An argument definition must end with a newline.',
      );
    }
    throw reader.unexpected('Missing newline after argument', 'An argument definition must end with a newline.');
  }
}

const NEEDS_VALUE =
  'An argument or block definition is required here. To set an argument, use the equals sign "=" to introduce the argument value.';

/** Explains why a token cannot be a label or an opening brace. */
function whyNoBlock(kind: TokenKind): string {
  if (kind === '=') {
    return 'The equals sign "=" indicates an argument definition, and must not be used when defining a block.';
  }
  return kind === 'newline'
    ? 'A block definition must have block content delimited by "{" and "}", starting on the same line as the block header.'
    : 'Either a quoted string block label or an opening brace ("{") is expected here.';
}

/** Offset after a quoted string, or the end of its line if it is not closed there. */
function endOfQuoted(text: string, from: number): number {
  for (let at = from; at < text.length; at += 1) {
    if (text[at] === '"') return at + 1;
    if (text[at] === '\n') return at;
    if (text[at] === '\\') at += 1;
  }
  return text.length;
}
