import { CircleAlert } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { CodeProblem } from './code-editor/code-problem.js';
import type { Editor } from './code-editor/editor-view.js';
import { Loading } from './loading.js';

interface CodeEditorProps {
  /** The accessible name. */
  readonly label: string;
  /** HCL or JSON. */
  readonly value: string;
  readonly onChange: (value: string) => void;
  /** Errors, which are marked and listed. Pass the same array until there are new results, so that marks follow edits. */
  readonly problems?: readonly CodeProblem[];
  /** A few words for the bar below the text. */
  readonly status?: ComponentChildren;
}

const NO_PROBLEMS: readonly CodeProblem[] = [];

function ProblemRow({ of, editor }: { readonly of: CodeProblem; readonly editor: Editor | undefined }) {
  const { summary, detail, from } = of;
  return (
    <li>
      <CircleAlert />
      <span class="text">
        <strong>{summary}</strong> {detail}
      </span>
      {from === undefined ? null : (
        <button type="button" disabled={editor === undefined} onClick={() => editor?.goTo(from)}>
          Go to line {from.line}
        </button>
      )}
    </li>
  );
}

/** An editor for HCL and JSON. CodeMirror is loaded on demand; if that fails, a plain text box takes its place. */
export function CodeEditor({ label, value, onChange, problems = NO_PROBLEMS, status }: CodeEditorProps) {
  const host = useRef<HTMLDivElement>(null);
  const hint = useId();
  const [editor, setEditor] = useState<Editor>();
  const [isPlain, setPlain] = useState(false);
  const latest = useRef({ value, onChange });
  latest.current = { value, onChange };
  /** The text that CodeMirror has. */
  const shown = useRef(value);

  useEffect(() => {
    let created: Editor | undefined;
    const mount = async (): Promise<void> => {
      const { createEditor } = await import('./code-editor/editor-view.js');
      if (host.current === null) return;
      shown.current = latest.current.value;
      created = createEditor(host.current, {
        text: shown.current,
        attributes: { 'aria-label': label, 'aria-describedby': hint },
        onChange: (text) => {
          shown.current = text;
          latest.current.onChange(text);
        },
      });
      setEditor(created);
    };
    mount().catch(() => setPlain(true));
    return () => created?.destroy();
  }, []);
  // A deferred effect could undo what the user has typed since.
  useLayoutEffect(() => {
    if (editor === undefined || value === shown.current) return;
    shown.current = value;
    editor.setText(value);
  }, [editor, value]);
  useLayoutEffect(() => editor?.setProblems(problems), [editor, problems]);

  return (
    <div class="code-editor">
      {editor === undefined && !isPlain ? <Loading /> : null}
      {isPlain ? (
        <textarea
          class="code-text"
          aria-label={label}
          spellcheck={false}
          wrap="off"
          value={value}
          onInput={({ currentTarget }) => onChange(currentTarget.value)}
        />
      ) : (
        <div class="code-text" ref={host} />
      )}
      <div aria-live="polite">
        {problems.length === 0 ? null : (
          <ul class="code-problems" aria-label="Errors" tabIndex={0}>
            {problems.map((problem, index) => (
              <ProblemRow key={index} of={problem} editor={editor} />
            ))}
          </ul>
        )}
      </div>
      <div class="code-bar">
        <span>{status}</span>
        {isPlain ? null : (
          <span id={hint} class="key-hint">
            <kbd>Esc</kbd> then <kbd>Tab</kbd> leaves the editor
          </span>
        )}
      </div>
    </div>
  );
}
