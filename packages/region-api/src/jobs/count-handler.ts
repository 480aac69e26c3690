import type { ApiRequest, Reply, RouteHandlers } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import { jobOfRow } from '@steppe/region/internal';
import { eachInSteps, type Steps } from '@steppe/runtime/internal';
import { JOBS, type JobRow, type StateSnapshot, type WatchTarget } from '@steppe/state';
import { EncodedLists } from '../shared/encoded-lists.js';
import { listReply } from '../shared/list-reply.js';
import { shownAs, type Listing } from '../shared/listing.js';
import { LIST_JOBS } from '../shared/permissions.js';
import { TableList } from '../shared/table-list.js';
import { inNamespace } from '../shared/watch-targets.js';
import type { COLLECTION_ROUTES } from './collection-contract.js';
import { readHealthList, type HealthDeps } from './health-read.js';

const JOB_STATUSES: WatchTarget<JobRow> = {
  table: JOBS,
  mattersName: 'statuses',
  matters: (before, after) => before?.status !== after?.status,
};

/** Counts jobs by their status, or by their health. */
export function countHandler(deps: HealthDeps): RouteHandlers<typeof COLLECTION_ROUTES>['count'] {
  const lists = new EncodedLists();
  const statuses = new TableList(
    {
      tables: [JOBS],
      waitsFor: ({ query }) => [inNamespace(JOB_STATUSES, namespaceOf(query))],
      permission: LIST_JOBS,
    },
    deps,
  );

  async function byHealth(request: ApiRequest): Promise<Reply> {
    const { read, isVisible } = await readHealthList(request, [], deps);
    const { value: snapshot, index } = read;
    const parameters = [namespaceOf(request.query), await request.permissions()];
    return listReply(lists, request, { read, version: `${index} ${snapshot.revision(JOBS)}`, parameters }, () =>
      counts(snapshot, (row) =>
        // A parent stands for the jobs that it launches.
        isVisible(row.namespace) && jobOfRow(snapshot, row).parentId === ''
          ? deps.health.healthOf(row)?.status
          : undefined,
      ),
    );
  }

  return (request) =>
    request.parameters.isByHealth
      ? byHealth(request)
      : statuses.reply(request, [], ({ snapshot, isVisible }) =>
          counts(snapshot, ({ namespace, status }) => (isVisible(namespace) ? status : undefined)),
        );
}

/** @param statusOf - returns `undefined` for a job that does not count */
function* counts(snapshot: StateSnapshot, statusOf: (row: JobRow) => string | undefined): Steps<Listing> {
  const found = new Map<string, number>();
  yield* eachInSteps(snapshot.range(JOBS), (row) => {
    const status = statusOf(row);
    if (status !== undefined) found.set(status, (found.get(status) ?? 0) + 1);
  });
  return yield* shownAs({ rows: [...found] }, ([Status, Count]) => ({ Status, Count }));
}
