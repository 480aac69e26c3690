import type { Diagnostic, KeptReference, SourceText } from '@steppe/hcl';
import { warningAt } from '@steppe/hcl/internal';

/** First names of references that clients resolve, besides those that start with `NOMAD_`. */
const KNOWN = new Set(['attr', 'node', 'meta', 'env', 'device']);

/**
 * Warns about references that will never be resolved, such as `vars.region`. They stay in the text unchanged, which is
 * rarely intended.
 */
export function warningsOfReferences(kept: readonly KeptReference[], source: SourceText): readonly Diagnostic[] {
  const unknown = kept.filter(({ name }) => !KNOWN.has(name) && !name.startsWith('NOMAD_'));
  const defined = new Set(unknown.length === 0 ? [] : variablesOfTasks(source.text));
  return unknown
    .filter(({ name }) => !defined.has(name))
    .map(({ name, start, end }) => {
      const written = `\${${source.text.slice(start, end)}}`;
      const detail = `${written} is not interpolated: neither this file nor a client defines ${JSON.stringify(name)}.`;
      return warningAt({ source, start, end }, 'Unknown reference', detail);
    });
}

/** The variables that a node may add for a task: that of CSI plugins, and those that templates seem to assign. */
function* variablesOfTasks(text: string): Generator<string> {
  if (text.includes('csi_plugin')) yield 'CSI_ENDPOINT';
  if (!/\benv *= *true/.test(text)) return;
  for (const [word] of text.replaceAll('\\n', '\n').matchAll(/\w+=?/g)) if (word.endsWith('=')) yield word.slice(0, -1);
}

/** First line of a heredoc with a Windows line ending. */
const WINDOWS_HEREDOC = /<<-?[\p{L}_][\p{L}\p{N}_-]*\r\n/u;

/**
 * Warns about heredocs with Windows line endings. These are part of the text, so scripts in it fail on other systems.
 */
export function warningsOfLineEnds(source: SourceText): readonly Diagnostic[] {
  const found = WINDOWS_HEREDOC.exec(source.text);
  if (found === null) return [];
  const range = { source, start: found.index, end: found.index + found[0].trimEnd().length };
  const detail =
    'This heredoc has CRLF line endings, which are preserved. Such scripts fail on Linux: save the file with LF line endings.';
  return [warningAt(range, 'Windows line endings', detail)];
}
