import { JOB_WIRE } from '@steppe/domain';
import type { ApiRequest, Reply, RouteHandlers } from '@steppe/http';
import { namespaceOf, whenReady } from '@steppe/http/internal';
import type { JobRegistry } from '@steppe/region';
import { jobOfRow } from '@steppe/region/internal';
import { EVALUATIONS, JOB_VERSIONS, JOBS } from '@steppe/state';
import { ALLOCATIONS, JOB_CHILDREN, listSteps } from '@steppe/state/internal';
import { listedFields } from '../shared/filter-rows.js';
import { shownAs } from '../shared/listing.js';
import { LIST_JOBS, READ_JOBS } from '../shared/permissions.js';
import { listQuery } from '../shared/read-options.js';
import { TableList } from '../shared/table-list.js';
import { REGISTER_JOB, type COLLECTION_ROUTES } from './collection-contract.js';
import { countHandler } from './count-handler.js';
import type { HealthDeps } from './health-read.js';
import { writeAsAuthor } from './job-author.js';
import { REGISTER_BODY } from './job-requests.js';
import { briefJobStub, jobStub, jobWritten } from './job-shapes.js';
import { jobPrefixTargets } from './job-targets.js';

interface CollectionHandlersDeps extends HealthDeps {
  readonly jobs: JobRegistry;
}

export function collectionHandlers(deps: CollectionHandlersDeps): RouteHandlers<typeof COLLECTION_ROUTES> {
  const { reads, jobs } = deps;
  const listed = new TableList(
    {
      tables: [JOBS, JOB_VERSIONS, JOB_CHILDREN, ALLOCATIONS, EVALUATIONS],
      waitsFor:
        ({ query, common }) =>
        (snapshot) =>
          jobPrefixTargets(snapshot, namespaceOf(query), common.prefix),
      permission: LIST_JOBS,
    },
    { reads },
  );

  async function register(request: ApiRequest): Promise<Reply> {
    const { job, ...options } = await REGISTER_BODY.read(request);
    await REGISTER_JOB.authorize(request, job.namespace);
    return jobWritten(await writeAsAuthor(request, (author) => jobs.register(job, { ...options, ...author })));
  }

  return {
    list: (request) =>
      whenReady(request.permissions(), (acl) => {
        const { meta, brief, metaKeys } = request.parameters;
        const mayRead = READ_JOBS.predicate(request, acl);
        const parameters = [meta, brief, metaKeys, request.common.filter === '' ? undefined : acl];
        return listed.reply(request, parameters, ({ snapshot, index, isVisible }) => {
          const { prefix, ...list } = listQuery(request.common);
          const named = namespaceOf(request.query);
          const page = listSteps(
            snapshot,
            JOBS,
            { ...list, prefix: named === '*' ? '' : `${named}/${prefix}` },
            {
              where: ({ namespace, id }) => isVisible(namespace) && id.startsWith(prefix ?? ''),
              view: (row, fields) => {
                const job = jobOfRow(snapshot, row);
                if (mayRead(row.namespace)) return JOB_WIRE.encodeFields(job, fields);
                return listedFields(jobStub(snapshot, job, index, { withMeta: true }), fields, 'read-job');
              },
            },
          );
          return shownAs(page, (row) => {
            const job = jobOfRow(snapshot, row);
            const options = { withMeta: meta };
            return brief ? briefJobStub(job, index, { ...options, metaKeys }) : jobStub(snapshot, job, index, options);
          });
        });
      }),

    count: countHandler(deps),
    register,
    registerById: register,
  };
}
