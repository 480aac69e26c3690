import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Action } from '../../parts/action.js';
import { JobDifference } from '../../parts/job-difference.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Shown } from '../../parts/shown.js';
import type { JobKey } from './job-key.js';
import { pathOf } from './job-key.js';
import { VersionTag } from './version-tag.js';

/** The versions of a job with what each has changed, or how each differs from one of them. */
export function Versions({ of: key, current }: { readonly of: JobKey; readonly current: number }) {
  const [{ compare = '' }, change] = useQuery();
  const other = compare === '' ? {} : { diff_version: Number(compare) };
  const versions = useLive('/v1/job/{id}/versions', { ...key, diffs: true, ...other });
  return (
    <Shown live={versions}>
      {({ Versions: all, Diffs }) => (
        <>
          {all.length < 3 && compare === '' ? null : (
            <label>
              Compare each with{' '}
              <select
                value={compare}
                onChange={({ currentTarget }) => change({ compare: currentTarget.value }, { replace: true })}
              >
                <option value="">the previous version</option>
                {all.map(({ Version, VersionTag: tag }) => (
                  <option key={Version} value={Version}>
                    version {Version} {tag === null ? '' : `(${tag.Name})`}
                  </option>
                ))}
              </select>
            </label>
          )}
          <ul class="plain versions">
            {all.map(({ Version, SubmitTime, Stable, VersionTag: tag }, index) => (
              <li key={Version}>
                <p>
                  Version {Version}, <Moment at={msOf(SubmitTime)} />
                  {Stable ? ', stable' : ''}{' '}
                  {Version === current ? null : (
                    <Action
                      needs={`PUT ${pathOf(key, '/revert')}`}
                      consequence={`The job will revert to version ${Version}, which creates a new version.`}
                      run={async () => {
                        await client.put('/v1/job/{id}/revert', key, { JobID: key.id, JobVersion: Version });
                        return 'Reverted.';
                      }}
                    >
                      Revert
                    </Action>
                  )}
                </p>
                <VersionTag of={key} version={Version} tag={tag} />
                {index < (Diffs ?? []).length && compare !== String(Version) ? (
                  <JobDifference of={Diffs?.[index]} />
                ) : null}
              </li>
            ))}
          </ul>
        </>
      )}
    </Shown>
  );
}
