import { UnexpectedResponse } from '@steppe/api';
import { useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { client } from '../../data/client.js';
import { jobLink } from '../../data/job-link.js';
import type { JobFile } from '../../data/job-source.js';
import { problemOf } from '../../data/problem-of.js';
import { keepDraft } from './draft.js';
import { planJobFile, type Planned } from './plan-job-file.js';
import { failed, passed, type JobCheck } from './use-job-check.js';

export interface Planning {
  readonly planned: Planned | undefined;
  /** Why the last plan or submission failed, and for which file. */
  readonly failure: { readonly file: JobFile; readonly title: string; readonly text: string } | undefined;
  readonly isBusy: boolean;
  /** Scaled groups keep their counts, unless `keepsCounts` is false. */
  readonly plan: (file: JobFile, keepsCounts?: boolean) => void;
  readonly submit: (planned: Planned) => void;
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

/**
 * Plans and submits job files.
 * @param report - gets what a plan has found in the file
 * @param onSubmitted - runs before the job's page opens
 */
export function usePlan(report: (check: JobCheck) => void, onSubmitted: () => void): Planning {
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
  const plan = (file: JobFile, keepsCounts = true): void =>
    attempt(
      async () => {
        setPlanned(undefined);
        setPlanned(await planJobFile(file, keepsCounts));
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
        keepDraft({ ...submitted.file, source: '', variables: '', base: undefined });
        onSubmitted();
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
