import { UnexpectedResponse, type JobInput, type JobPlanResponse } from '@steppe/api';
import { useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { client } from '../../data/client.js';
import { jobLink } from '../../data/job-link.js';
import { parseJob, type JobFile } from '../../data/job-source.js';
import { problemOf } from '../../data/problem-of.js';
import { keepDraft } from './draft.js';
import { failed, passed, type JobCheck } from './use-job-check.js';

/** A plan that the user can submit. */
export interface Planned {
  readonly job: JobInput & { readonly Namespace: string };
  readonly file: JobFile;
  readonly format: string;
  readonly plan: JobPlanResponse;
}

export interface Planning {
  readonly planned: Planned | undefined;
  /** Why the last plan or submission failed, and for which file. */
  readonly failure: { readonly file: JobFile; readonly title: string; readonly text: string } | undefined;
  readonly isBusy: boolean;
  readonly plan: (file: JobFile) => void;
  readonly submit: (planned: Planned) => void;
}

async function planJobFile(file: JobFile): Promise<Planned> {
  const { job, format } = await parseJob(file);
  if (!job.ID) throw new Error('The job has no name.');
  const asked = { id: job.ID, namespace: job.Namespace };
  return { job, file, format, plan: await client.put('/v1/job/{id}/plan', asked, { Job: job, Diff: true }) };
}

async function register({ job, file, format, plan: { JobModifyIndex } }: Planned): Promise<void> {
  const Submission = { Source: file.source, Variables: file.variables, Format: format };
  // Somebody else may have changed the job since the plan.
  await client.put(
    '/v1/jobs',
    { namespace: job.Namespace },
    { Job: job, Submission, EnforceIndex: true, JobModifyIndex },
  );
}

const isOutdated = (error: unknown): boolean =>
  error instanceof UnexpectedResponse && error.code === 'JOB_INDEX_ENFORCED';

/** Plans and submits job files. @param report - gets what a plan has found in the file */
export function usePlan(report: (check: JobCheck) => void): Planning {
  const [planned, setPlanned] = useState<Planned>();
  const [failure, setFailure] = useState<Planning['failure']>();
  const [isBusy, setBusy] = useState(false);
  const [, go] = useLocation();
  const attempt = (work: () => Promise<void>, fail: (error: unknown) => void): void => {
    setBusy(true);
    setFailure(undefined);
    void work()
      .catch(fail)
      .finally(() => setBusy(false));
  };
  const plan = (file: JobFile): void =>
    attempt(
      async () => {
        setPlanned(undefined);
        setPlanned(await planJobFile(file));
        report(passed(file));
      },
      (error) => {
        const check = failed(file, error);
        if (check !== undefined) report(check);
        const [first] = [...(check?.inSource ?? []), ...(check?.inValues ?? [])];
        const text = first === undefined ? problemOf(error) : `${first.summary}. ${first.detail}`;
        setFailure({ file, title: 'The plan failed', text });
      },
    );
  const submit = (submitted: Planned): void =>
    attempt(
      async () => {
        await register(submitted);
        // The servers have it now.
        keepDraft({ ...submitted.file, source: '', variables: '' });
        go(jobLink({ ID: submitted.job.ID ?? '', Namespace: submitted.job.Namespace }));
      },
      (error) => {
        if (isOutdated(error)) setPlanned(undefined);
        const text = isOutdated(error)
          ? 'The job has been modified since this plan. Plan again to see the current diff.'
          : problemOf(error);
        setFailure({ file: submitted.file, title: 'The submission failed', text });
      },
    );
  return { planned, failure, isBusy, plan, submit };
}
