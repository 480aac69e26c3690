import type { Diagnostic } from '@codemirror/lint';
import { setDiagnostics } from '@codemirror/lint';
import type { EditorState, Text, TransactionSpec } from '@codemirror/state';
import { RangeSet, StateEffect, StateField } from '@codemirror/state';
import type { DecorationSet } from '@codemirror/view';
import { Decoration, EditorView, gutterLineClass, GutterMarker } from '@codemirror/view';
import type { CodeProblem, Position } from './code-problem.js';

class WrongLineNumber extends GutterMarker {
  override elementClass = 'wrong-line';
}
const WRONG_NUMBER = new WrongLineNumber();

const setLines = StateEffect.define<DecorationSet>();

/** Colours the lines with errors, and their numbers. The icons of the lint gutter are `data:` URLs, which the CSP blocks. */
export const problemLines = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update: (lines, { effects, changes }) => effects.find((each) => each.is(setLines))?.value ?? lines.map(changes),
  provide: (field) => [
    EditorView.decorations.from(field),
    gutterLineClass.from(field, (lines) => {
      const numbers = [];
      for (const line = lines.iter(); line.value !== null; line.next()) numbers.push(WRONG_NUMBER.range(line.from));
      return RangeSet.of(numbers);
    }),
  ],
});

/** The offset of a position, or of the nearest one in the text. */
export function offsetOf(doc: Text, { line, column }: Position): number {
  const { from, to } = doc.line(Math.max(1, Math.min(line, doc.lines)));
  return Math.min(from + Math.max(0, column - 1), to);
}

/** Replaces the marks of errors. They move with the text until the next call. */
export function markProblems(state: EditorState, problems: readonly CodeProblem[]): readonly TransactionSpec[] {
  const diagnostics: Diagnostic[] = [];
  const summaries = new Map<number, string>();
  for (const { summary, detail, from, to } of problems) {
    if (from === undefined) continue;
    const start = offsetOf(state.doc, from);
    const line = state.doc.lineAt(start);
    const end = to === undefined ? line.to : Math.max(start, offsetOf(state.doc, to));
    diagnostics.push({ from: start, to: end, severity: 'error', message: detail || summary });
    if (!summaries.has(line.from)) summaries.set(line.from, summary);
  }
  const lines = [...summaries].map(([from, summary]) =>
    Decoration.line({ class: 'wrong-line', attributes: { 'data-problem': summary } }).range(from),
  );
  return [setDiagnostics(state, diagnostics), { effects: setLines.of(Decoration.set(lines, true)) }];
}
