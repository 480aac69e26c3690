import { useRef } from 'preact/hooks';
import type { JobFile } from '../../data/job-source.js';
import { Card } from '../../parts/card.js';
import type { CodeProblem } from '../../parts/code-editor/code-problem.js';

interface ValuesProps {
  readonly file: JobFile;
  readonly problems: readonly CodeProblem[];
  readonly write: (variables: string) => void;
}

const DECLARATION = /^[ \t]*variables?[ \t]*["{]|"variables?"\s*:/m;
const MAX_ROWS = 10;

/** Values for the variables of a job file. It appears with the first variable, and then stays. */
export function ValuesPart({ file: { source, variables }, problems, write }: ValuesProps) {
  const isNeeded = useRef(false);
  isNeeded.current ||= variables !== '' || DECLARATION.test(source);
  if (!isNeeded.current) return null;
  return (
    <Card title="Variables">
      <textarea
        class="job-values"
        aria-label="Variable values"
        aria-invalid={problems.length > 0}
        spellcheck={false}
        rows={Math.min(MAX_ROWS, variables.split('\n').length + 1)}
        placeholder={'name = "value"'}
        value={variables}
        onInput={({ currentTarget }) => write(currentTarget.value)}
      />
      {problems.slice(0, 1).map(({ summary, detail }) => (
        <p key={summary} class="problem" role="alert">
          <strong>{summary}</strong> {detail}
        </p>
      ))}
    </Card>
  );
}
