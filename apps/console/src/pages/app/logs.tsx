import type { AllocationListStub, App } from '@steppe/api';
import { splitJobId, STEP_PART } from '@steppe/api/internal';
import { client } from '../../data/client.js';
import { equals, startsWith } from '../../data/filter.js';
import { useEachOnce } from '../../data/use-each-once.js';
import { useLive } from '../../data/use-live.js';
import { JobLogs } from '../../parts/job-logs.js';
import { Shown } from '../../parts/shown.js';
import { newestFirst } from '../job/use-job.js';
import { contentOf, releaseOfRun, releaseOfVersion } from './release-of.js';

/** Finding the release of a run takes a request. */
const MAX_RUNS_OF_PROCESS = 12;

/** The logs of all jobs of an app. Each line names its process and, if that is known, its release. */
export function AppLogs({ app }: { readonly app: App }) {
  const { Name: id, Namespace: namespace } = app;
  const filter = `${equals('JobID', id)} or ${startsWith('JobID', `${id}/`)}`;
  const live = useLive('/v1/allocations', { namespace, filter });
  const versions = useLive(app.Releases.length === 0 ? undefined : '/v1/job/{id}/versions', { id, namespace });
  const contents = new Map(versions.value?.Versions?.map((job) => [job.Version, contentOf(job)]));
  const allocations = byProcess(id, live.value ?? []);
  const contentOfRun = useEachOnce(
    allocations.filter(({ JobID }) => JobID !== id),
    ({ ID }) => ID,
    async ({ ID }, signal) => contentOf((await client.get('/v1/allocation/{id}', { id: ID }, { signal })).Job),
  );
  const labelOf = (allocation: AllocationListStub): string => {
    const { JobID, JobVersion, TaskGroup, CreateTime: time } = allocation;
    const run = { content: contentOfRun(allocation) ?? '', time, isStep: TaskGroup === STEP_PART };
    const release = JobID === id ? releaseOfVersion(app, JobVersion) : releaseOfRun(app, contents, run);
    return release === undefined ? TaskGroup : `${TaskGroup} v${release}`;
  };
  const labels = new Map(allocations.map((each) => [each.ID, labelOf(each)]));
  return <Shown live={live}>{() => <JobLogs allocations={allocations} labels={labels} />}</Shown>;
}

/** The allocations of the service, and the newest runs, whose groups get the names of their processes. */
function byProcess(app: string, allocations: readonly AllocationListStub[]): readonly AllocationListStub[] {
  const runs = new Map<string, number>();
  return newestFirst(allocations).flatMap((each) => {
    if (each.JobID === app) return each;
    const { part: TaskGroup = '' } = splitJobId(each.JobID);
    const count = (runs.get(TaskGroup) ?? 0) + 1;
    runs.set(TaskGroup, count);
    return count <= MAX_RUNS_OF_PROCESS ? { ...each, TaskGroup } : [];
  });
}
