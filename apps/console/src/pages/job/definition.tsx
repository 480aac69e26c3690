import type { JobSubmission } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { fetchSubmission, findScaledGroups, variablesOf, type ScaledGroup } from '../../data/job-source.js';
import type { Live } from '../../data/live-query.js';
import { failureOf } from '../../data/problem-of.js';
import { Card } from '../../parts/card.js';
import { CopyButton } from '../../parts/copy-button.js';
import { Loading } from '../../parts/loading.js';
import type { JobView } from './use-job.js';

function Source({ text, name }: { readonly text: string; readonly name: string }) {
  return (
    // Without a mouse, only what has the focus can be scrolled.
    <pre class="job-source" tabIndex={0} role="group" aria-label={name}>
      {text}
    </pre>
  );
}

/** The current version of a job: the file that was submitted, or what the servers have stored. */
export function Definition({ view: { of, job } }: { readonly view: JobView }) {
  const [read, setRead] = useState<Live<JobSubmission>>();
  const [scaled, setScaled] = useState<readonly ScaledGroup[]>([]);
  const [wantsJson, setWantsJson] = useState(false);
  useEffect(() => {
    let isLatest = true;
    setRead(undefined);
    void fetchSubmission(of, job.Version).then(
      (value) => isLatest && setRead({ value }),
      (error: unknown) => isLatest && setRead({ value: undefined, ...failureOf(error) }),
    );
    return () => {
      isLatest = false;
    };
  }, [job.Version]);
  useEffect(() => {
    let isLatest = true;
    setScaled([]);
    void findScaledGroups(job, read?.value).then(
      (found) => isLatest && setScaled(found),
      () => undefined,
    );
    return () => void (isLatest = false);
  }, [read]);
  if (read === undefined) return <Loading />;
  const file = read.value?.Source ? read.value : undefined;
  const shown = wantsJson ? undefined : file;
  const text = shown?.Source ?? JSON.stringify(job, undefined, 2);
  const variables = shown === undefined ? '' : variablesOf(shown);
  const actions = (
    <>
      {file === undefined ? null : (
        <>
          <button aria-pressed={!wantsJson} onClick={() => setWantsJson(false)}>
            Job file
          </button>
          <button aria-pressed={wantsJson} onClick={() => setWantsJson(true)}>
            JSON
          </button>
        </>
      )}
      <CopyButton text={text} what="the definition" />
    </>
  );
  return (
    <div class="stack">
      <Card title="Definition" actions={actions}>
        {file === undefined ? (
          <p class="quiet">
            {read.problem ?? 'The servers have no job file for this version.'} Showing the job as JSON.
          </p>
        ) : null}
        {(shown === undefined ? [] : scaled).map(({ name, written, current }) => (
          <p key={name} class="note">
            {`The group "${name}" has been scaled to ${current}. The file still has the count ${written}.`}
          </p>
        ))}
        <Source text={text} name={`Version ${job.Version}`} />
      </Card>
      {variables === '' ? null : (
        <Card title="Variable values">
          <Source text={variables} name="Values" />
        </Card>
      )}
    </div>
  );
}
