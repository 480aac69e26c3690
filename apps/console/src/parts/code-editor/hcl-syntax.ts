import type { StreamParser, StringStream } from '@codemirror/language';

/** A construct that has begun and not ended. The list is immutable, so that states can share it. */
interface Scope {
  readonly kind: 'brackets' | 'comment' | 'heredoc' | 'interpolation' | 'string';
  /** The text that ends it. */
  readonly end: string;
  /** Indentation of the line where it began. */
  readonly indentation: number;
  readonly outer: Scope | undefined;
}

interface State {
  scope: Scope | undefined;
  /** Decided by the first token, as agents do. */
  isJson: boolean | undefined;
  /** Whether the next quoted strings are the labels of a block. */
  isHeader: boolean;
}

const CLOSING: Readonly<Record<string, string>> = { '{': '}', '[': ']', '(': ')' };
const NAME = /^[\p{ID_Start}_][\p{ID_Continue}-]*/u;
const QUOTED = /^"(?:[^"\\]|\\.)*"?/;
const KEYWORD = /^(?:for|in|if|else|endif|endfor)$/;

function enter(stream: StringStream, state: State, kind: Scope['kind'], end: string): void {
  state.scope = { kind, end, indentation: stream.indentation(), outer: state.scope };
}

function leave(state: State): void {
  state.scope = state.scope?.outer;
}

function inComment(stream: StringStream, state: State): string {
  if (stream.match(/^.*?\*\//)) leave(state);
  else stream.skipToEnd();
  return 'comment';
}

/** The literal part of a quoted string or a heredoc. */
function inTemplate(stream: StringStream, state: State, { kind, end }: Scope): string {
  if (kind === 'heredoc' && stream.sol() && stream.string.trim() === end) {
    stream.skipToEnd();
    leave(state);
    return 'meta';
  }
  if (stream.match(/^[$%]\{~?/)) {
    enter(stream, state, 'interpolation', '}');
    return 'meta';
  }
  if (kind === 'string' && stream.eat('"')) leave(state);
  else if (!stream.match(kind === 'string' ? /^(?:\$\$\{|%%\{|\\.|[^"$%\\]+)/ : /^(?:\$\$\{|%%\{|[^$%]+)/))
    stream.next();
  return 'string';
}

function name(stream: StringStream, state: State): string {
  const word = stream.current();
  if (stream.match(/^\s*=(?![=>])/, false)) return 'propertyName';
  if (/^(?:true|false|null)$/.test(word)) return 'atom';
  if (KEYWORD.test(word) && stream.string.charAt(stream.start - 1) !== '.') return 'keyword';
  const isInBody = state.scope === undefined || (state.scope.kind === 'brackets' && state.scope.end === '}');
  if (isInBody && stream.match(/^\s*["{]/, false)) {
    state.isHeader = true;
    return 'keyword';
  }
  return 'variableName';
}

function quoted(stream: StringStream, state: State): string {
  if (state.isJson === true || state.isHeader) {
    stream.match(QUOTED);
    if (state.isHeader) return 'labelName';
    return stream.match(/^\s*:/, false) ? 'propertyName' : 'string';
  }
  stream.next();
  enter(stream, state, 'string', '"');
  return 'string';
}

function punctuation(stream: StringStream, state: State): string | null {
  const mark = stream.next() ?? '';
  const closing = CLOSING[mark];
  state.isHeader = false;
  if (closing !== undefined) {
    enter(stream, state, 'brackets', closing);
    return 'bracket';
  }
  const { scope } = state;
  if (mark !== scope?.end) return null;
  leave(state);
  return scope.kind === 'interpolation' ? 'meta' : 'bracket';
}

function inCode(stream: StringStream, state: State): string | null {
  if (stream.eatSpace()) return null;
  state.isJson ??= stream.peek() === '{';
  if (stream.match(/^(?:#|\/\/).*/)) return 'comment';
  if (stream.match('/*')) {
    enter(stream, state, 'comment', '*/');
    return 'comment';
  }
  if (stream.match(/^<<-?[\w-]+$/)) {
    enter(stream, state, 'heredoc', stream.current().replace(/^<<-?/, ''));
    return 'meta';
  }
  if (stream.peek() === '"') return quoted(stream, state);
  if (stream.match(/^\d+(?:\.\d+)?(?:e[+-]?\d+)?/i)) return 'number';
  return stream.match(NAME) ? name(stream, state) : punctuation(stream, state);
}

/** Splits HCL into tokens for highlighting and indentation. Text that begins with a brace is JSON. */
export const HCL_SYNTAX: StreamParser<State> = {
  name: 'hcl',
  startState: () => ({ scope: undefined, isJson: undefined, isHeader: false }),
  copyState: (state) => ({ ...state }),
  token(stream, state) {
    if (stream.sol()) {
      state.isHeader = false;
      // A missing quote spoils only its own line.
      if (state.scope?.kind === 'string') leave(state);
    }
    const { scope } = state;
    if (scope?.kind === 'comment') return inComment(stream, state);
    if (scope?.kind === 'string' || scope?.kind === 'heredoc') return inTemplate(stream, state, scope);
    return inCode(stream, state);
  },
  indent({ scope }, textAfter, { unit }) {
    if (scope === undefined) return 0;
    // The spaces in a heredoc are part of its value.
    if (scope.kind !== 'brackets') return null;
    return scope.indentation + (textAfter.startsWith(scope.end) ? 0 : unit);
  },
  languageData: { commentTokens: { line: '#' }, indentOnInput: /^\s*[}\])]$/ },
};
