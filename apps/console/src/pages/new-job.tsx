import type { JobInput, JobPlanResponse } from '@steppe/api';
import { UnexpectedResponse } from '@steppe/api';
import { useEffect, useRef, useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { client } from '../data/client.js';
import { problemOf } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { JobDifference } from '../parts/job-difference.js';
import { NamespaceChoice } from '../parts/namespace-choice.js';
import { Page } from '../parts/page.js';
import { PlacementProblems } from '../parts/placement-problem.js';
import { jobLink } from '../data/job-link.js';
import type { JobFile } from '../data/job-source.js';
import { VALUES_ERROR_PREFIX, jobFileOf, jobIn } from '../data/job-source.js';
import { keepDraft, readDraft, replaceDraft } from './new-job/draft.js';
import { TemplatesPart } from './new-job/templates-part.js';

/** A plan that the user can submit. */
interface Planned {
  readonly job: JobInput & { readonly Namespace: string };
  readonly file: JobFile;
  readonly format: string;
  readonly plan: JobPlanResponse;
}

/** The line of the job file that an error is about, from 1; `undefined` if it names none. */
function lineIn(problem: string): number | undefined {
  if (problem.startsWith(VALUES_ERROR_PREFIX)) return undefined;
  const line = /(?:^|[\s:(])(?:[\w./-]+\.(?:hcl|nomad):|line )(\d+)/.exec(problem)?.[1];
  return line === undefined ? undefined : Number(line);
}

/** Line numbers, each on a line of its own. */
const numbers = (from: number, to: number): string =>
  Array.from({ length: Math.max(0, to - from) }, (_, index) => `${from + index}\n`).join('');

/** Writes a job file, shows what it would change, and submits it. */
export function NewJob() {
  const [file, setFile] = useState(readDraft);
  const [replaced, setReplaced] = useState<JobFile>();
  const { source, variables } = file;
  const [{ job: edited, namespace = 'default' }, change] = useQuery();
  const [problem, setProblem] = useState<string>();
  const [planned, setPlanned] = useState<Planned>();
  const [isBusy, setBusy] = useState(false);
  const editor = useRef<HTMLTextAreaElement>(null);
  const [, go] = useLocation();
  const wrongLine = problem === undefined ? undefined : lineIn(problem);
  const count = source.split('\n').length;

  const write = (changed: JobFile): void => {
    setFile(changed);
    keepDraft(changed);
  };
  useEffect(() => {
    if (edited === undefined) return;
    void attempt(async () => {
      const current = await jobFileOf({ id: edited, namespace });
      setReplaced(replaceDraft(current));
      setFile(current);
      // A reload keeps what the user has changed since.
      change({ job: '', namespace: '' }, { replace: true });
    });
  }, [edited, namespace]);

  const attempt = async (work: () => Promise<void>): Promise<void> => {
    setBusy(true);
    setProblem(undefined);
    await work().catch((error: unknown) => setProblem(problemOf(error)));
    setBusy(false);
  };
  const plan = (): Promise<void> =>
    attempt(async () => {
      setPlanned(undefined);
      const { job, format } = await jobIn(file);
      if (!job.ID) throw new Error('The job has no name.');
      const asked = { id: job.ID, namespace: job.Namespace };
      const result = await client.put('/v1/job/{id}/plan', asked, { Job: job, Diff: true });
      setPlanned({ job, file, format, plan: result });
    });
  const submit = ({ job, file: submitted, format, plan: { JobModifyIndex } }: Planned): Promise<void> =>
    attempt(async () => {
      const Submission = { Source: submitted.source, Variables: submitted.variables, Format: format };
      const target = job.Namespace;
      // Somebody else may have changed the job since the plan.
      const request = { Job: job, Submission, EnforceIndex: true, JobModifyIndex };
      await client.put('/v1/jobs', { namespace: target }, request).catch((error: unknown) => {
        if (!(error instanceof UnexpectedResponse && error.body.startsWith('Enforcing job modify index'))) throw error;
        setPlanned(undefined);
        throw new Error('The job has been modified since this plan. Plan again to see the current diff.');
      });
      // The servers have it now.
      keepDraft({ source: '', variables: '', namespace: submitted.namespace });
      go(jobLink({ ID: job.ID ?? '', Namespace: target }));
    });
  const showLine = (line: number): void => {
    const before =
      source
        .split('\n')
        .slice(0, line - 1)
        .join('\n').length + (line > 1 ? 1 : 0);
    editor.current?.focus();
    editor.current?.setSelectionRange(before, before + (source.split('\n')[line - 1] ?? '').length);
  };

  return (
    <Page title="Run a job">
      <TemplatesPart source={source} write={(text) => write({ ...file, source: text, variables: '' })} />
      {replaced === undefined ? null : (
        <p class="note">
          This job file has replaced your draft.{' '}
          <button
            onClick={() => {
              write(replaced);
              setReplaced(undefined);
            }}
          >
            Restore your draft
          </button>
        </p>
      )}
      <form class="stacked" onSubmit={(event) => event.preventDefault()}>
        <div class="place">
          <NamespaceChoice
            chosen={file.namespace}
            // The choice can come by itself, while the user writes.
            choose={(chosen) => write({ ...readDraft(), namespace: chosen })}
          />
        </div>
        <div class="actions">
          <label for="source">Job file</label>
          <label class="button">
            Open a file
            <input
              class="unseen"
              type="file"
              onChange={({ currentTarget }) => {
                const [chosen] = currentTarget.files ?? [];
                // The same file can be chosen again.
                const opened = chosen?.text().then((text) => write({ ...file, source: text }));
                void opened?.finally(() => (currentTarget.value = ''));
              }}
            />
          </label>
        </div>
        <div class="editor">
          <pre aria-hidden="true">
            {numbers(1, wrongLine ?? count + 1)}
            {wrongLine === undefined ? null : <span class="wrong">{numbers(wrongLine, wrongLine + 1)}</span>}
            {wrongLine === undefined ? null : numbers(wrongLine + 1, count + 1)}
          </pre>
          <textarea
            id="source"
            ref={editor}
            spellcheck={false}
            wrap="off"
            rows={Math.max(16, count)}
            value={source}
            aria-invalid={problem !== undefined}
            onInput={({ currentTarget }) => write({ ...file, source: currentTarget.value })}
          />
        </div>
        <details open={variables !== '' || /^\s*variable\b/m.test(source)}>
          <summary>Variable values</summary>
          <textarea
            aria-label="Variable values"
            spellcheck={false}
            rows={4}
            placeholder={'name = "value"'}
            value={variables}
            onInput={({ currentTarget }) => write({ ...file, variables: currentTarget.value })}
          />
        </details>
        {problem === undefined ? null : (
          <p class="problem" role="alert">
            {problem}{' '}
            {wrongLine === undefined ? null : (
              <button type="button" onClick={() => showLine(wrongLine)}>
                Go to line {wrongLine}
              </button>
            )}
          </p>
        )}
        <div class="actions">
          <button disabled={isBusy || source.trim() === ''} onClick={() => void plan()}>
            Plan
          </button>
          {planned === undefined || planned.file !== file ? null : (
            <button class="destructive" disabled={isBusy} onClick={() => void submit(planned)}>
              Submit
            </button>
          )}
        </div>
      </form>
      {planned === undefined ? null : (
        <section aria-labelledby="plan">
          <h2 id="plan">Plan</h2>
          <p>
            For the job "{planned.job.ID}" in the namespace {planned.job.Namespace}
          </p>
          {planned.plan.Warnings === '' ? null : <p class="problem">{planned.plan.Warnings}</p>}
          <PlacementProblems failed={planned.plan.FailedTGAllocs} />
          <JobDifference of={planned.plan.Diff} />
        </section>
      )}
    </Page>
  );
}
