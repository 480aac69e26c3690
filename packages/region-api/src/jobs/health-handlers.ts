import type { Job } from '@steppe/domain';
import { encodeLaunch, unixNanoseconds } from '@steppe/domain/internal';
import { json, type RouteHandlers } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import { jobOfRow, nodeSuffix, pendingLaunchMs, regionError, type JobHealth } from '@steppe/region/internal';
import { JOBS, type JobRow } from '@steppe/state';
import { listSteps } from '@steppe/state/internal';
import { EncodedLists } from '../shared/encoded-lists.js';
import { listReply } from '../shared/list-reply.js';
import { shownAs } from '../shared/listing.js';
import { READ_JOBS, READ_NODES } from '../shared/permissions.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import type { HEALTH_ROUTES } from './health-contract.js';
import { readHealth, readHealthList, type HealthDeps } from './health-read.js';
import { jobIn } from './job-in-path.js';
import { keyOf } from './job-requests.js';

export function healthHandlers(deps: HealthDeps): RouteHandlers<typeof HEALTH_ROUTES> {
  const { health: cache } = deps;
  const lists = new EncodedLists();

  return {
    listHealth: async (request) => {
      const { statuses } = request.parameters;
      const named = namespaceOf(request.query);
      const { read: found, isVisible } = await readHealthList(request, statuses, deps);
      const acl = await request.permissions();
      const mayRead = READ_JOBS.predicate(request, acl);
      const mayReadNodes = READ_NODES.predicate(request, acl)();
      const { value: snapshot, index } = found;
      const source = {
        read: found,
        version: `${index} ${snapshot.revision(JOBS)}`,
        parameters: [named, acl, statuses.join()],
      };
      return listReply(lists, request, source, () => {
        const { prefix = '', ...list } = listQuery(request.common);
        // The cache may change while the list is encoded.
        const selected = new Map<JobRow, JobHealth>();
        const where = (row: JobRow): boolean => {
          const health = isVisible(row.namespace) && row.id.startsWith(prefix) ? cache.healthOf(row) : undefined;
          if (health === undefined || (statuses.length > 0 && !statuses.includes(health.status))) return false;
          selected.set(row, health);
          return true;
        };
        const view = (row: JobRow): object => {
          const health = selected.get(row) as JobHealth;
          return encodeHealth(
            jobOfRow(snapshot, row),
            mayRead(row.namespace) ? health : { status: health.status, reason: '' },
            { mayReadNodes, maxCrashes: 1 },
          );
        };
        const query = { ...list, prefix: named === '*' ? '' : `${named}/${prefix}` };
        return shownAs(listSteps(snapshot, JOBS, query, { where, view }), view);
      });
    },

    health: async (request) => {
      const key = keyOf(request);
      const found = await readHealth(request, { job: key, indexNow: () => cache.indexOf(key) }, deps);
      const health = cache.healthOf(key);
      if (health === undefined) throw regionError('JOB_NOT_FOUND');
      const job = jobIn(found.value, request);
      const launchMs = pendingLaunchMs(found.value, job, deps.clock.now());
      const NextLaunch = job.periodic && launchMs !== undefined ? encodeLaunch(job.periodic, launchMs) : null;
      const mayReadNodes = READ_NODES.predicate(request, await request.permissions())();
      return json(
        { ...encodeHealth(job, health, { mayReadNodes }), ...(NextLaunch !== null && { NextLaunch }) },
        readHeaders(found),
      );
    },
  };
}

/** With its keys in order and without absent ones, an item takes the fast path of the JSON encoder. */
function encodeHealth(
  job: Job,
  health: JobHealth,
  { mayReadNodes, maxCrashes }: { readonly mayReadNodes: boolean; readonly maxCrashes?: number },
): object {
  const { sinceMs = 0, volume, cause, crashes } = health;
  const suffix = volume !== undefined && mayReadNodes ? nodeSuffix(volume) : '';
  const fields = {
    AllocID: health.allocationId,
    Cause: cause && { Kind: cause.kind, Output: cause.output, Summary: cause.summary + suffix },
    ChildID: health.childId,
    Crashes: crashes && {
      Count: crashes.count,
      Recent: crashes.recent.slice(0, maxCrashes).map(({ allocId, group, kind, reason, summary, task, atMs }) => ({
        AllocID: allocId,
        Group: group,
        Kind: kind,
        Reason: reason,
        Summary: summary,
        Task: task,
        Time: new Date(atMs).toJSON(),
      })),
      Since: new Date(crashes.sinceMs).toJSON(),
    },
    DeploymentID: health.deploymentId,
    Desired: health.desired,
    EvalID: health.evaluationId,
    Group: health.group,
    ID: job.id,
    JobStatus: job.status,
    Name: job.name,
    Namespace: job.namespace,
    ParameterizedJob: job.parameterized !== undefined && !job.dispatched,
    ParentID: job.parentId,
    Periodic: job.periodic !== undefined,
    Priority: job.priority,
    Reason: health.reason + suffix,
    Running: health.running,
    // Nodes report some of these times, and `toJSON` tolerates invalid ones.
    Since: sinceMs > 0 ? new Date(sinceMs).toJSON() : undefined,
    Status: health.status,
    SubmitTime: unixNanoseconds(job.submitTimeMs),
    Task: health.task,
    Type: job.type,
    Volume: volume && {
      ID: volume.volumeId,
      Name: volume.name,
      NodeID: mayReadNodes ? volume.nodeId : '',
      NodeStatus: volume.nodeStatus,
    },
  };
  const present: Record<string, unknown> = {};
  for (const name in fields) {
    const value = fields[name as keyof typeof fields];
    if (value !== undefined && value !== null) present[name] = value;
  }
  return present;
}
