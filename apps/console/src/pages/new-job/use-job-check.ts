import { UnexpectedResponse } from '@steppe/api';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { InvalidValues, isParseError, parseJob, type JobFile } from '../../data/job-source.js';
import type { CodeProblem } from '../../parts/code-editor/code-problem.js';
import { isDraft } from './draft.js';
import { parseProblems, validationProblems } from './job-problems.js';

/** What the agent has found in a job file. */
export interface JobCheck {
  /** The file that it is about, which the user may have changed since. */
  readonly file: JobFile;
  /** Whether the agent has read the file. */
  readonly isChecked: boolean;
  readonly inSource: readonly CodeProblem[];
  readonly inValues: readonly CodeProblem[];
}

const PAUSE_MS = 600;
/** A server parses one file at a time, so a large one waits for a longer pause: two more seconds for a megabyte. */
const CHARACTERS_PER_MS = 500;

export const passed = (file: JobFile): JobCheck => ({ file, isChecked: true, inSource: [], inValues: [] });
const unchecked = (file: JobFile): JobCheck => ({ ...passed(file), isChecked: false });

/** The mistakes that an error names; `undefined` if it is not about the file. */
export function failed(file: JobFile, error: unknown): JobCheck | undefined {
  if (error instanceof InvalidValues) return { ...passed(file), inValues: parseProblems(error.message, '') };
  if (!(error instanceof UnexpectedResponse)) return undefined;
  const invalid = validationProblems(error.body, file.source);
  if (invalid.length > 0) return { ...passed(file), inSource: invalid };
  return isParseError(error) ? { ...passed(file), inSource: parseProblems(error.body, file.source) } : undefined;
}

/**
 * Has the agent parse a job file whenever the user pauses.
 * @returns the latest result, and a function that replaces it with that of a plan, unless the file has changed since
 */
export function useJobCheck(file: JobFile): readonly [JobCheck, (check: JobCheck) => void] {
  // With a copy of the file, the first check counts as pending.
  const [check, setCheck] = useState(() => unchecked({ ...file }));
  const pending = useRef<{ readonly file: JobFile; readonly over: AbortController }>();
  const report = (result: JobCheck): void => {
    if (pending.current?.file !== result.file) return;
    // Parsing finds less than a plan, so its late answer must not count.
    pending.current.over.abort();
    setCheck(result);
  };
  useLayoutEffect(() => {
    const over = new AbortController();
    const { signal } = over;
    pending.current = { file, over };
    if (!isDraft(file.source)) return setCheck(unchecked(file));
    const run = async (): Promise<void> => {
      const result = await parseJob(file, { signal }).then(
        () => passed(file),
        (error: unknown) => failed(file, error) ?? unchecked(file),
      );
      if (!signal.aborted) setCheck(result);
    };
    const timer = setTimeout(() => void run(), PAUSE_MS + file.source.length / CHARACTERS_PER_MS);
    signal.addEventListener('abort', () => clearTimeout(timer));
    return () => over.abort();
  }, [file]);
  return [check, report];
}
