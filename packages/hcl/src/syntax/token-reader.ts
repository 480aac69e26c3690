import { DiagnosticError, errorAt, type Diagnostic } from '../diagnostics/diagnostic.js';
import type { SourceText } from '../source/source-text.js';
import type { Span } from './nodes.js';
import { Scanner, type TokenKind } from './scanner.js';

/** Maximum nesting depth of brackets, blocks and templates. */
const MAX_NESTING = 100;

/** The rest of a line after an opening quote, if it contains the closing one. */
const CLOSED = /(?:[^"\\\n]|\\.)*"/y;

function endOfLine(text: string, from: number): number {
  const end = /\r?\n|$/g;
  end.lastIndex = from;
  return end.exec(text)?.index ?? text.length;
}

/** A quoted string or a heredoc whose interpolation is currently parsed. */
export interface OpenText {
  /**
   * Returns the offset after a heredoc, for an offset within it; `undefined` for a quoted string, which ends with its
   * line.
   */
  readonly after: ((offset: number) => number) | undefined;
  /** Nesting depth around it. */
  readonly nesting: number;
}

/** The tokens of one source, shared by its parsers. */
export class TokenReader {
  readonly source: SourceText;
  readonly scanner: Scanner;
  #nesting = 0;
  readonly #openTexts: OpenText[] = [];

  constructor(source: SourceText) {
    this.source = source;
    this.scanner = new Scanner(source.text);
  }

  get kind(): TokenKind {
    return this.scanner.kind;
  }

  at(kind: TokenKind): boolean {
    return this.scanner.kind === kind;
  }

  /** Whether the current token is a word with a special meaning only here, such as `for` or `in`. */
  atWord(word: string): boolean {
    return this.scanner.kind === 'identifier' && this.scanner.word === word;
  }

  /** Position of the current token. */
  get span(): Span {
    return { start: this.scanner.start, end: this.scanner.end };
  }

  /** Consumes the current token. */
  take(): Span {
    const { span } = this;
    this.scanner.next();
    return span;
  }

  /** Consumes the current token if it is of the given kind. */
  takeIf(kind: TokenKind): boolean {
    if (this.scanner.kind !== kind) return false;
    this.scanner.next();
    return true;
  }

  /** Consumes newlines before the next token. */
  skipNewlines(): void {
    while (this.scanner.kind === 'newline') this.scanner.next();
  }

  /**
   * Parses the content between brackets, starting at the opening one.
   * @param parse - must stop at the closing bracket, which is consumed here
   */
  inside<T>(skipsNewlines: boolean, parse: () => T): T {
    const { scanner } = this;
    const before = scanner.skipsNewlines;
    this.enter();
    scanner.skipsNewlines = skipsNewlines;
    scanner.next();
    const result = parse();
    scanner.skipsNewlines = before;
    this.leave();
    scanner.next();
    return result;
  }

  /** Enters a nesting level. @throws {@link TooComplexError} */
  enter(): void {
    this.#nesting += 1;
    if (this.#nesting > MAX_NESTING) {
      throw new TooComplexError(
        this.problem(
          this.span,
          'Too complex',
          `Brackets, blocks and templates are nested deeper than ${MAX_NESTING} levels.`,
        ),
      );
    }
  }

  leave(): void {
    this.#nesting -= 1;
  }

  /** Records a string while its interpolation is parsed. */
  enterText(after: OpenText['after']): void {
    this.#openTexts.push({ after, nesting: this.#nesting });
  }
  leaveText(): void {
    this.#openTexts.pop();
  }
  /** Returns the strings that an error has left open, outermost first, and clears them. */
  takeOpenTexts(): readonly OpenText[] {
    return this.#openTexts.splice(0);
  }

  /** Current nesting depth, to be restored after an error within it. */
  get nesting(): number {
    return this.#nesting;
  }
  set nesting(levels: number) {
    this.#nesting = levels;
  }

  problem({ start, end }: Span, summary: string, detail: string): Diagnostic {
    return errorAt({ source: this.source, start, end }, summary, detail);
  }

  /** Creates the error for a quoted string that is not closed on its line. @param lineEnd - offset of the newline */
  openText(lineEnd: number): TokenProblem {
    const { text } = this.scanner;
    const end = text.indexOf('\n', lineEnd) + 1 || text.length;
    return new TokenProblem(
      this.problem(
        { start: lineEnd, end },
        'Invalid multi-line string',
        'Quoted strings may not be split over multiple lines. To produce a multi-line string, either use the \\n escape to represent a newline character or use the "heredoc" multi-line template syntax.',
      ),
    );
  }

  /** Creates the error for an unexpected token. Characters that are always invalid have their own error. */
  unexpected(summary: string, detail: string, span: Span = this.span): SyntaxProblem {
    const { scanner } = this;
    if (this.atUnclosedQuote()) {
      return this.openText(endOfLine(scanner.text, scanner.end));
    }
    if (scanner.kind !== 'invalid') return new SyntaxProblem(this.problem(span, summary, detail));
    const [invalid, why] = invalidCharacter(scanner.text, scanner.start);
    return new TokenProblem(this.problem(this.span, invalid, why));
  }

  /** Whether the current token opens a string that does not end on its line. */
  atUnclosedQuote(): boolean {
    const { kind, text, end } = this.scanner;
    CLOSED.lastIndex = end;
    return kind === 'quote' && !CLOSED.test(text);
  }
}

/** Aborts the current argument or block. Parsing resumes after it. */
export class SyntaxProblem extends DiagnosticError {}

/** Likewise, for a single token that is invalid in any context. */
export class TokenProblem extends SyntaxProblem {}

/** Aborts the parsing of a file. */
export class TooComplexError extends DiagnosticError {}

/** Summary and detail of the error for a character that cannot start a token. */
function invalidCharacter(text: string, offset: number): readonly [summary: string, detail: string] {
  const character = String.fromCodePoint(text.codePointAt(offset) ?? 0);
  switch (character) {
    case '&':
      return ['Unsupported operator', 'Bitwise operators are not supported. Did you mean boolean AND ("&&")?'];
    case '|':
      return ['Unsupported operator', 'Bitwise operators are not supported. Did you mean boolean OR ("||")?'];
    case '~':
      return ['Unsupported operator', 'Bitwise operators are not supported. Did you mean boolean NOT ("!")?'];
    case '^':
      return ['Unsupported operator', 'Bitwise operators are not supported.'];
    case ';':
      return [
        'Invalid character',
        'The ";" character is not valid. Use newlines to separate arguments and blocks, and commas to separate items in collection values.',
      ];
    case "'":
      return ['Invalid character', 'Single quotes are not valid. Use double quotes (") to enclose strings.'];
    case '`':
      return [
        'Invalid character',
        'The "`" character is not valid. To create a multi-line string, use the "heredoc" syntax, like "<<EOT".',
      ];
    case '“':
    case '”':
      return [
        'Invalid character',
        '"Curly quotes" are not valid here. These can sometimes be inadvertently introduced when sharing code via documents or discussion forums. It might help to replace the character with a "straight quote".',
      ];
    case '\ufffd':
      return [
        'Invalid character encoding',
        'All input files must be UTF-8 encoded. Ensure that UTF-8 encoding is selected in your editor.',
      ];
    default:
      return ['Invalid character', 'This character is not used within the language.'];
  }
}
