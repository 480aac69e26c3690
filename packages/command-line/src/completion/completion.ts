import { typedLine, type Quote, type TypedLine } from './typed-line.js';

/** Characters that a terminal could interpret, or that could disguise the text. */
const INVISIBLE = /[\p{Cc}\p{Cf}\u2028\u2029]/u;
const SPECIAL = /[^\p{L}\p{N}_%+,./:=@-]/gu;

/** How a shell asks a program for candidates. */
export interface CompletionRequest {
  /** Contains `COMP_LINE`, and perhaps `COMP_POINT`, and `COMP_SHELL` from shells that quote candidates themselves. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The program's name, the text that the candidates replace, and the word before it. */
  readonly args: readonly string[];
}

/** Completions for the word at the cursor. */
type Candidates = (line: TypedLine) => Promise<readonly string[]>;

/** Shells that quote candidates themselves. Bash inserts them as they are. */
type QuotingShell = 'zsh' | 'fish';

/** The answer to a shell: one candidate per line. Empty if there is none, or if something fails. */
export async function buildCompletionText(
  { environment, args }: CompletionRequest,
  candidates: Candidates,
): Promise<string> {
  const { COMP_LINE = '', COMP_POINT, COMP_SHELL } = environment;
  const line = typedLine(beforeCursor(COMP_LINE, COMP_POINT));
  if (line === undefined) return '';
  const shell = COMP_SHELL === 'zsh' || COMP_SHELL === 'fish' ? COMP_SHELL : undefined;
  try {
    return textFor(await findCandidates(line, shell, candidates), line, shell, args[1]);
  } catch {
    return '';
  }
}

async function findCandidates(
  line: TypedLine,
  shell: QuotingShell | undefined,
  candidates: Candidates,
): Promise<readonly string[]> {
  const found = await candidates(line);
  const [directory = ''] = found;
  if (shell !== undefined || found.length !== 1 || !directory.endsWith('/')) return found;
  // Bash appends a space after a single candidate, so it also gets the entries of the directory.
  return [directory, ...(await candidates({ ...line, word: directory }))];
}

/** @param replaced - the end of the typed word that the shell replaces, which can start after a `=` or `:` */
function textFor(
  found: readonly string[],
  { typed, quote }: TypedLine,
  shell: QuotingShell | undefined,
  replaced = typed,
): string {
  const kept = typed.endsWith(replaced) ? typed.slice(0, typed.length - replaced.length) : '';
  const cut = typedLine(`steppe ${kept}`)?.word.length ?? 0;
  const open = kept === '' ? '' : quote;
  // Only a typed `~/` stays unquoted, so that a file named `~` is not expanded.
  const home = cut === 0 && typed.startsWith('~/') ? 2 : 0;
  const lines = found.flatMap((candidate) => {
    const text = forShell(candidate.slice(cut + home), shell, open);
    return text === undefined ? [] : [`${candidate.slice(cut, cut + home)}${text}\n`];
  });
  return [...new Set(lines)].join('');
}

/** `COMP_POINT` counts characters, and may point past the end in some shells. */
const beforeCursor = (line: string, point: string | undefined): string =>
  /^\d+$/.test(point ?? '') ? Array.from(line).slice(0, Number(point)).join('') : line;

/**
 * Quotes a candidate so that the shell reads it literally and never executes part of it; `undefined` if
 * that is impossible.
 */
function forShell(text: string, shell: QuotingShell | undefined, quote: Quote): string | undefined {
  if (INVISIBLE.test(text)) return undefined;
  if (shell !== undefined) return text;
  if (quote === "'") return text.includes("'") ? undefined : text;
  // Between double quotes, `!` cannot be protected from history expansion.
  if (quote === '"') return text.includes('!') ? undefined : text.replaceAll(/["$`\\]/g, String.raw`\$&`);
  return text.replaceAll(SPECIAL, String.raw`\$&`);
}
