import type { Allocation, Deployment, Job } from '@steppe/domain';
import {
  isActiveDeployment,
  isCanarying,
  isLaunchedOnly,
  JOB_WIRE,
  list,
  text,
  unixNanoseconds,
  wireSchema,
} from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { apiError, defineRoute, flagParameter, inNamespace, json, jsonBody, LEADER_OF_REGION } from '@steppe/http';
import { accepted, called, FLAG, listOf, NAMESPACE } from '@steppe/http/schema';
import type { StateReads } from '@steppe/region';
import { allocationsOfJob, childrenOf, jobOfRow, latestDeployment, readJob } from '@steppe/region';
import type { JobRow, StateReader } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, JOB_VERSIONS, JOBS, modificationOrder, readList } from '@steppe/state';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { readTables } from '../shared/scheduling-reads.js';
import { TableList } from '../shared/table-list.js';
import { JOB_WITH_STATUSES } from './statuses-schemas.js';

const READ_JOB = 'read-job';
/** Their changes end a blocking query. */
const CHANGES = [JOBS, ALLOCATIONS, DEPLOYMENTS];
const BY_CHANGE = modificationOrder<JobRow>('modified');

const SELECTION_WIRE = wireSchema({
  jobs: list('Jobs', wireSchema({ id: text('ID'), namespace: text('Namespace') })),
});

const SELECTION = accepted(SELECTION_WIRE, called('JobStatusesRequest', 'Jobs'));

/** `/v1/jobs/statuses`: jobs with the status of their allocations, for the list of jobs in Nomad's web interface. */
export class JobStatusesRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #reads: () => StateReads;
  readonly #list: TableList;

  constructor(reads: () => StateReads) {
    this.#reads = reads;
    this.#list = new TableList({ waitsFor: CHANGES, alsoReads: [JOB_VERSIONS], operation: READ_JOB }, { reads });
    const common = {
      path: '/v1/jobs/statuses',
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: inNamespace(READ_JOB),
    } as const;
    this.routes = [
      defineRoute({
        ...common,
        methods: ['GET'],
        summary: 'List jobs with the status of their allocations, the latest change first.',
        describes: {
          query: { ...NAMESPACE, include_children: FLAG },
          blocks: true,
          isPaged: true,
          reply: listOf(JOB_WITH_STATUSES),
        },
        parameters: (query) => ({ includeChildren: flagParameter(query, 'include_children') }),
        handle: (request) => this.#listed(request, request.parameters),
      }),
      defineRoute({
        ...common,
        methods: ['POST'],
        summary: 'Read the status of the allocations of some jobs.',
        describes: { query: NAMESPACE, blocks: true, body: SELECTION, reply: listOf(JOB_WITH_STATUSES) },
        handle: (request) => this.#selected(request),
      }),
    ];
  }

  #listed(request: ApiRequest, { includeChildren }: { readonly includeChildren: boolean }): Reply | Promise<Reply> {
    return this.#list.reply(request, [includeChildren], ({ snapshot: reader, isVisible }) => {
      const { prefix: _, reverse = false, ...query } = listQuery(request.common);
      const { rows, nextToken } = readList(
        reader,
        JOBS,
        { ...query, reverse: !reverse },
        {
          order: BY_CHANGE,
          where: (row) => isVisible(row.namespace) && (includeChildren || jobOfRow(reader, row).parentId === ''),
          view: (row, fields) => JOB_WIRE.encodeFields(jobOfRow(reader, row), fields),
        },
      );
      return { rows: rows.map((row) => encodeStatus(reader, jobOfRow(reader, row))), nextToken };
    });
  }

  async #selected(request: ApiRequest): Promise<Reply> {
    const { jobs } = SELECTION_WIRE.decode(jsonBody(await request.body()), 'Request');
    if (jobs.length === 0) throw apiError('JOB_REQUEST_INVALID', 'no jobs in request');
    const read = await readTables(this.#reads(), request, CHANGES);
    const acl = await request.permissions();
    const found = jobs.flatMap((key) => {
      if (!acl.allowNamespaceOperation(key.namespace, READ_JOB)) return [];
      return readJob(read.value, key) ?? [];
    });
    return json(
      found.map((job) => encodeStatus(read.value, job)),
      readHeaders(read),
    );
  }
}

function encodeStatus(reader: StateReader, job: Job) {
  const allocations = [...allocationsOfJob(reader, job)];
  return {
    Allocs: allocations.length === 0 ? null : allocations.map(encodeAllocation),
    ChildStatuses: isLaunchedOnly(job) ? Array.from(childrenOf(reader, job), ({ status }) => status) : null,
    Datacenters: job.datacenters,
    GroupCountSum: job.taskGroups.reduce((sum, { count }) => sum + (count ?? 1), 0),
    ID: job.id,
    IsPack: Object.hasOwn(job.meta, 'pack.name'),
    LatestDeployment: encodeDeployment(latestDeployment(reader, job)),
    ModifyIndex: job.modifyIndex,
    Name: job.name,
    Namespace: job.namespace,
    NodePool: job.nodePool,
    ParentID: job.parentId,
    Priority: job.priority,
    Status: job.status,
    Stop: job.stop,
    SubmitTime: unixNanoseconds(job.submitTimeMs),
    Type: job.type,
    Version: job.version,
  };
}

const encodeAllocation = ({
  id,
  nodeId,
  taskGroup,
  clientStatus,
  jobVersion,
  followupEvalId,
  deploymentStatus,
}: Allocation) => ({
  ClientStatus: clientStatus,
  DeploymentStatus: { Canary: deploymentStatus?.canary ?? false, Healthy: deploymentStatus?.healthy ?? null },
  FollowupEvalID: followupEvalId,
  Group: taskGroup,
  HasPausedTask: false,
  ID: id,
  JobVersion: jobVersion,
  NodeID: nodeId,
});

function encodeDeployment(deployment: Deployment | undefined) {
  if (deployment === undefined) return null;
  const isActive = isActiveDeployment(deployment);
  const waiting = isActive ? Object.values(deployment.taskGroups).filter(isCanarying) : [];
  return {
    // Nomad: also if no group waits for promotion.
    AllAutoPromote: isActive && waiting.every(({ autoPromote }) => autoPromote),
    ID: deployment.id,
    IsActive: isActive,
    JobVersion: deployment.jobVersion,
    RequiresPromotion: waiting.length > 0,
    Status: deployment.status,
    StatusDescription: deployment.statusDescription,
  };
}
