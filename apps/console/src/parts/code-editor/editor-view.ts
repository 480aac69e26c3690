import { defaultKeymap, history, historyKeymap, indentWithTab, isolateHistory } from '@codemirror/commands';
import { bracketMatching, indentOnInput, StreamLanguage, syntaxHighlighting } from '@codemirror/language';
import { nextDiagnostic, setDiagnostics, type Diagnostic } from '@codemirror/lint';
import {
  Annotation,
  EditorState,
  RangeSet,
  StateEffect,
  StateField,
  type Text,
  type TransactionSpec,
} from '@codemirror/state';
import {
  Decoration,
  EditorView,
  gutterLineClass,
  GutterMarker,
  highlightActiveLine,
  highlightActiveLineGutter,
  highlightSpecialChars,
  keymap,
  lineNumbers,
  type DecorationSet,
} from '@codemirror/view';
import { tagHighlighter, tags } from '@lezer/highlight';
import type { CodeProblem, Position } from './code-problem.js';
import { HCL_SYNTAX } from './hcl-syntax.js';

interface EditorOptions {
  readonly text: string;
  /** Attributes of the text box. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Called for the changes of the user only. */
  readonly onChange: (text: string) => void;
}

export interface Editor {
  /** Replaces the text, in a step that the user can undo. */
  readonly setText: (text: string) => void;
  readonly setProblems: (problems: readonly CodeProblem[]) => void;
  /** Moves the cursor and the focus. */
  readonly goTo: (position: Position) => void;
  readonly destroy: () => void;
}

const HCL = StreamLanguage.define(HCL_SYNTAX);
/** The colours are in styles/editor.css. */
const HIGHLIGHTER = tagHighlighter([
  { tag: tags.comment, class: 'syntax-comment' },
  { tag: tags.keyword, class: 'syntax-keyword' },
  { tag: tags.labelName, class: 'syntax-label' },
  { tag: tags.propertyName, class: 'syntax-attribute' },
  { tag: tags.string, class: 'syntax-string' },
  { tag: [tags.number, tags.atom, tags.meta], class: 'syntax-literal' },
]);

const replaced = Annotation.define<true>();

/** CodeMirror needs a time limit for a mode that the next other key ends. */
const UNTIL_NEXT_KEY_MS = 86_400_000;

/** Tab indents only while the user writes. After Escape, and for those who are just passing through, it moves the focus. */
const TAB_WITHOUT_TRAP = [
  EditorView.domEventObservers({
    focus: ({ relatedTarget }, view) => view.setTabFocusMode(relatedTarget === null ? false : UNTIL_NEXT_KEY_MS),
    click: (_, view) => view.setTabFocusMode(false),
  }),
  keymap.of([
    indentWithTab,
    {
      key: 'Escape',
      run: (view) => {
        view.setTabFocusMode(UNTIL_NEXT_KEY_MS);
        return true;
      },
    },
  ]),
];

/** When Chrome itself types over a selection, it writes style attributes, which the content security policy reports. */
const TYPE_OVER_SELECTION = EditorView.domEventHandlers({
  beforeinput: (event, view) => {
    // The state of the editor can lag behind the selection of the browser.
    const selected = document.getSelection();
    if (event.inputType !== 'insertText' || event.data === null || selected?.type !== 'Range') return false;
    const range = selected.getRangeAt(0);
    if (!view.contentDOM.contains(range.commonAncestorContainer)) return false;
    const from = view.posAtDOM(range.startContainer, range.startOffset);
    const to = view.posAtDOM(range.endContainer, range.endOffset);
    const insert = view.state.toText(event.data);
    const selection = { anchor: from + insert.length };
    view.dispatch({ changes: { from, to, insert }, selection, scrollIntoView: true, userEvent: 'input.type' });
    return true;
  },
});

class WrongLineNumber extends GutterMarker {
  override elementClass = 'wrong-line';
}
const WRONG_NUMBER = new WrongLineNumber();

const setLines = StateEffect.define<DecorationSet>();

/** Colours the lines with errors, and their numbers. The icons of the lint gutter are `data:` URLs, which the CSP blocks. */
const problemLines = StateField.define<DecorationSet>({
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

/** Puts CodeMirror into an element. */
export function createEditor(parent: HTMLElement, { text, attributes, onChange }: EditorOptions): Editor {
  const view = new EditorView({
    parent,
    doc: text,
    extensions: [
      EditorView.cspNonce.of(document.querySelector<HTMLElement>('link[nonce]')?.nonce ?? ''),
      EditorView.contentAttributes.of({ ...attributes, tabindex: '0' }),
      EditorState.tabSize.of(2),
      HCL,
      syntaxHighlighting(HIGHLIGHTER),
      lineNumbers(),
      highlightActiveLine(),
      highlightActiveLineGutter(),
      highlightSpecialChars(),
      history(),
      indentOnInput(),
      bracketMatching(),
      problemLines,
      TAB_WITHOUT_TRAP,
      TYPE_OVER_SELECTION,
      keymap.of([
        // Pages use this key for their main action.
        ...defaultKeymap.filter(({ key }) => key !== 'Mod-Enter'),
        ...historyKeymap,
        { key: 'F8', run: nextDiagnostic },
      ]),
      EditorView.updateListener.of(({ transactions, state }) => {
        if (transactions.some((each) => each.docChanged && !each.annotation(replaced))) onChange(state.doc.toString());
      }),
    ],
  });
  return {
    setText: (insert) =>
      view.dispatch({
        changes: { from: 0, to: view.state.doc.length, insert },
        selection: { anchor: 0 },
        scrollIntoView: true,
        annotations: [replaced.of(true), isolateHistory.of('full')],
      }),
    setProblems: (problems) => view.dispatch(...markProblems(view.state, problems)),
    goTo: (position) => {
      const anchor = offsetOf(view.state.doc, position);
      view.dispatch({
        selection: { anchor },
        effects: EditorView.scrollIntoView(anchor, { y: 'nearest', yMargin: 80 }),
      });
      view.focus();
      view.setTabFocusMode(false);
    },
    destroy: () => view.destroy(),
  };
}

/** The offset of a position, or of the nearest one in the text. */
function offsetOf(doc: Text, { line, column }: Position): number {
  const { from, to } = doc.line(Math.max(1, Math.min(line, doc.lines)));
  return Math.min(from + Math.max(0, column - 1), to);
}

/** Replaces the marks of errors. They move with the text until the next call. */
function markProblems(state: EditorState, problems: readonly CodeProblem[]): readonly TransactionSpec[] {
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
