import type { Job, JobVersionTag } from '@steppe/api';
import { Tag } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import { JobDifference } from '../../parts/job-difference.js';
import { Label } from '../../parts/label.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Shown } from '../../parts/shown.js';
import { Bounded } from './bounded.js';
import type { JobKey } from './job-key.js';
import { Revert } from './revert.js';
import type { JobView } from './use-job.js';

interface Props {
  readonly of: JobKey;
  readonly version: number;
  readonly tag: JobVersionTag | null;
}

function VersionHead({ view: { of, job, deployments }, version }: { readonly view: JobView; readonly version: Job }) {
  const { Version, SubmitTime, Stable, VersionTag: tag } = version;
  // All deployments are read for a tagged version, which can be older than the newest page of deployments.
  const isOlder = deployments.nextToken !== undefined && Version <= (deployments.value?.at(-1)?.JobVersion ?? 0);
  const all = useLive(isOlder && !Stable ? '/v1/job/{id}/deployments' : undefined, of);
  const hasFailed = (all.value ?? deployments.value)?.some(
    ({ JobVersion, Status }) => JobVersion === Version && Status === 'failed',
  );
  return (
    <div class="version-head">
      <h3>Version {Version}</h3>
      {Version === job.Version ? <Label status="current" tone="info" /> : null}
      {Stable ? <Label status="stable" tone="neutral" /> : null}
      {hasFailed === true && !Stable ? <Label status="deployment failed" tone="danger" /> : null}
      {tag === null ? null : (
        <span>
          <Tag /> <strong>{tag.Name}</strong> {tag.Description}
        </span>
      )}
      <span class="quiet">
        <Moment at={msOf(SubmitTime)} />
      </span>
      <div class="actions">
        <VersionTag of={of} version={Version} tag={tag} />
        {Version === job.Version ? null : <Revert job={job} target={version} />}
      </div>
    </div>
  );
}

/** The versions of a job with what each has changed, or how each differs from one of them. */
export function Versions({ view }: { readonly view: JobView }) {
  const [{ compare: wanted = '' }, change] = useQuery();
  const history = useLive('/v1/job/{id}/versions', { ...view.of, diffs: true });
  const known = history.value?.Versions ?? [];
  // Each new version can displace the oldest one, and the servers refuse a comparison with a version that is gone.
  const compare = known.some(({ Version }) => `${Version}` === wanted) ? wanted : '';
  const compared = useLive(compare === '' ? undefined : '/v1/job/{id}/versions', {
    ...view.of,
    diffs: true,
    diff_version: Number(compare),
  });
  const versions = compare === '' ? history : compared;
  const choice = (
    <label>
      Compare each with{' '}
      <select
        value={compare}
        onChange={({ currentTarget }) => change({ compare: currentTarget.value }, { replace: true })}
      >
        <option value="">the previous version</option>
        {known.map(({ Version, VersionTag: tag }) => (
          <option key={Version} value={Version}>
            version {Version} {tag === null ? '' : `(${tag.Name.slice(0, 24)})`}
          </option>
        ))}
      </select>
    </label>
  );
  return (
    <Card title="Versions" actions={known.length < 3 && compare === '' ? undefined : choice}>
      {wanted !== compare && known.length > 0 ? (
        <p class="note">Version {wanted} is no longer kept, so each version is compared with the previous one.</p>
      ) : null}
      <Shown live={versions}>
        {({ Versions: all, Diffs }) => (
          <ul class="rows versions">
            <Bounded items={all} step={10} noun="version">
              {(version, index) => (
                <li key={version.Version}>
                  <VersionHead view={view} version={version} />
                  {index < (Diffs ?? []).length && compare !== String(version.Version) ? (
                    <JobDifference of={Diffs?.[index]} />
                  ) : null}
                </li>
              )}
            </Bounded>
          </ul>
        )}
      </Shown>
    </Card>
  );
}

/** Adds or removes the tag of a version. Tagged versions are never garbage collected. */
function VersionTag({ of: key, version, tag }: Props) {
  const [name, setName] = useState<string>();
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => field.current?.focus(), [name === undefined]);
  const needs = `NsOpAnyOf ${key.namespace} submit-job tag-job-version` as const;
  if (tag !== null) {
    const remove = async (): Promise<string> => {
      await client.delete('/v1/job/{id}/versions/{tag}/tag', { ...key, tag: tag.Name });
      return 'Removed the tag.';
    };
    return (
      <Action needs={needs} run={remove}>
        Remove tag
      </Action>
    );
  }
  const save = async (): Promise<string> => {
    await client.put('/v1/job/{id}/versions/{tag}/tag', { ...key, tag: name ?? '' }, { Version: version });
    setName(undefined);
    return `Tagged version ${version}.`;
  };
  return (
    <IfAllowed needs={needs}>
      {name === undefined ? (
        <button onClick={() => setName('')}>
          <Tag />
          Tag
        </button>
      ) : (
        <form class="actions" onSubmit={(event) => event.preventDefault()}>
          <label>
            Name <input ref={field} value={name} onInput={({ currentTarget }) => setName(currentTarget.value)} />
          </label>
          <Action isDisabled={name === ''} run={save}>
            Save
          </Action>
          <button type="button" onClick={() => setName(undefined)}>
            Cancel
          </button>
        </form>
      )}
    </IfAllowed>
  );
}
