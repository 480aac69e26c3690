import { shareClass, shortenQuoted } from '@steppe/values';
import { characters, type SourceRange } from '../source/source-text.js';

/** An error or warning in a source text. */
export interface Diagnostic {
  readonly severity: 'error' | 'warning';
  /** Kind of problem in a few words, such as `Invalid index`. */
  readonly summary: string;
  /** Explanation in full sentences. */
  readonly detail: string;
  /** Absent for problems without a position, such as a variable that has no value. */
  readonly range?: SourceRange;
}

export const errorAt = (range: SourceRange | undefined, summary: string, detail: string): Diagnostic =>
  diagnosticOf('error', range, summary, detail);

export const warningAt = (range: SourceRange | undefined, summary: string, detail: string): Diagnostic =>
  diagnosticOf('warning', range, summary, detail);

/** Truncates summary and detail, because they quote the source, where a single word may be megabytes long. */
const diagnosticOf = (
  severity: Diagnostic['severity'],
  range: SourceRange | undefined,
  summary: string,
  detail: string,
): Diagnostic => ({
  severity,
  summary: shortenQuoted(summary),
  detail: shortenQuoted(detail),
  ...(range === undefined ? {} : { range }),
});

export const hasErrors = (diagnostics: readonly Diagnostic[]): boolean =>
  diagnostics.some(({ severity }) => severity === 'error');

/** Ends an evaluation at its first problem. Thrown only within this package, and caught where the evaluation starts. */
export class DiagnosticError extends Error {
  readonly diagnostic: Diagnostic;

  constructor(diagnostic: Diagnostic) {
    super(formatDiagnostic(diagnostic));
    this.diagnostic = diagnostic;
  }
}

shareClass(DiagnosticError, '@steppe/hcl/DiagnosticError');

/** `FILE:LINE,COL-COL: SUMMARY; DETAIL`, or `<nil>: …` for a problem without a position. */
export function formatDiagnostic({ summary, detail, range }: Diagnostic): string {
  return `${formatRange(range)}: ${summary}; ${detail}`;
}

/** `FILE:LINE,COL-COL`, or `FILE:LINE,COL-LINE,COL` for a range over several lines. */
export function formatRange(range: SourceRange | undefined): string {
  if (range === undefined) return '<nil>';
  const { source, start, end } = range;
  const from = source.position(start);
  const to = source.position(end);
  const last = from.line === to.line ? `${to.column}` : `${to.line},${to.column}`;
  return `${source.name}:${from.line},${from.column}-${last}`;
}

/** Shows a problem with its line and a marker below, for terminals. */
export function explainDiagnostic(diagnostic: Diagnostic): string {
  const { severity, summary, detail, range } = diagnostic;
  const head = `${severity === 'error' ? 'Error' : 'Warning'}: ${summary}`;
  if (range === undefined) return `${head}\n\n${detail}\n`;
  const { source, start, end } = range;
  const from = source.position(start);
  const to = source.position(end);
  const text = source.line(from.line);
  const number = `${from.line}`;
  // Tabs are kept, so that the marker is aligned.
  const before = text.slice(0, start - (source.text.lastIndexOf('\n', start - 1) + 1));
  const indent = characters(before)
    .map((character) => (character === '\t' ? '\t' : ' '))
    .join('');
  const width = Math.max(1, from.line === to.line ? to.column - from.column : text.length - indent.length);
  return [
    head,
    '',
    `  on ${source.name} line ${number}:`,
    `  ${number} | ${text}`,
    `  ${' '.repeat(number.length)} | ${indent}${'^'.repeat(width)}`,
    '',
    detail,
    '',
  ].join('\n');
}
