import { JOB_WIRE, type Allocation, type Deployment, type Job } from '@steppe/domain';
import { isActiveDeployment, isCanarying, isLaunchedOnly, unixNanoseconds } from '@steppe/domain/internal';
import type { RouteHandlers } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import { readJob } from '@steppe/region';
import { allocationsOfJob, childrenOf, jobOfRow, latestDeployment, type StateReads } from '@steppe/region/internal';
import { JOB_VERSIONS, JOBS, type JobRow, type StateReader } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, listSteps, modificationOrder } from '@steppe/state/internal';
import { arrayField } from '../shared/json-steps.js';
import { jsonList } from '../shared/list-reply.js';
import { shownAs } from '../shared/listing.js';
import { READ_JOBS } from '../shared/permissions.js';
import { listQuery } from '../shared/read-options.js';
import { readRows } from '../shared/scheduling-reads.js';
import { TableList } from '../shared/table-list.js';
import { SELECTION_BODY } from './job-requests.js';
import { statusListTargets, statusTargets } from './job-targets.js';
import type { STATUS_ROUTES } from './status-contract.js';

interface StatusHandlersDeps {
  readonly reads: StateReads;
}

const BY_CHANGE = modificationOrder<JobRow>('modified');

export function statusHandlers({ reads }: StatusHandlersDeps): RouteHandlers<typeof STATUS_ROUTES> {
  const listed = new TableList(
    {
      tables: [JOBS, JOB_VERSIONS, ALLOCATIONS, DEPLOYMENTS],
      waitsFor: ({ query }) => statusListTargets(namespaceOf(query)),
      permission: READ_JOBS,
    },
    { reads },
  );

  return {
    listStatuses: (request) => {
      const { includeChildren } = request.parameters;
      return listed.reply(request, [includeChildren], ({ snapshot: reader, isVisible }) => {
        const { prefix: _, reverse = false, ...query } = listQuery(request.common);
        const page = listSteps(
          reader,
          JOBS,
          { ...query, reverse: !reverse },
          {
            order: BY_CHANGE,
            where: (row) => isVisible(row.namespace) && (includeChildren || jobOfRow(reader, row).parentId === ''),
            view: (row, fields) => JOB_WIRE.encodeFields(jobOfRow(reader, row), fields),
          },
        );
        return shownAs(page, (row) => encodeStatus(reader, jobOfRow(reader, row)));
      });
    },

    selectStatuses: async (request) => {
      const jobs = await SELECTION_BODY.read(request);
      const read = await readRows(reads, request, (snapshot) => jobs.flatMap((key) => statusTargets(snapshot, key)));
      const mayRead = READ_JOBS.predicate(request, await request.permissions());
      const found = jobs.flatMap((key) => {
        if (!mayRead(key.namespace)) return [];
        return readJob(read.value, key) ?? [];
      });
      return jsonList(
        request,
        read,
        shownAs({ rows: found }, (job) => encodeStatus(read.value, job)),
      );
    },
  };
}

function encodeStatus(reader: StateReader, job: Job) {
  return {
    Allocs: arrayField(allocationsOfJob(reader, job), encodeAllocation) ?? null,
    ChildStatuses: isLaunchedOnly(job) ? (arrayField(childrenOf(reader, job), ({ status }) => status) ?? []) : null,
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
    // Nomad: also true if no group awaits promotion.
    AllAutoPromote: isActive && waiting.every(({ autoPromote }) => autoPromote),
    ID: deployment.id,
    IsActive: isActive,
    JobVersion: deployment.jobVersion,
    RequiresPromotion: waiting.length > 0,
    Status: deployment.status,
    StatusDescription: deployment.statusDescription,
  };
}
