import type { Job } from '@steppe/domain';
import type { ApiRequest, RouteHandlers } from '@steppe/http';
import { json, namespaceOf } from '@steppe/http';
import type { StateRead, StateReads } from '@steppe/region';
import { jobOfRow, regionError } from '@steppe/region';
import type { JobHealth, JobHealthCache } from '@steppe/region/internal';
import { awaitHealth } from '@steppe/region/internal';
import type { Clock } from '@steppe/runtime';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import type { JobRow, StateSnapshot } from '@steppe/state';
import { JOBS } from '@steppe/state';
import { listSteps } from '@steppe/state/internal';
import { EncodedLists } from '../shared/encoded-lists.js';
import { listReply } from '../shared/list-reply.js';
import { shownAs } from '../shared/listing.js';
import { readHeaders } from '../shared/read-headers.js';
import { blockingReadOptions, listQuery, readOptions } from '../shared/read-options.js';
import { visibleNamespaces } from '../shared/scheduling-reads.js';
import type { HEALTH_ROUTES } from './health-contract.js';
import { jobIn, keyOf } from './job-in-path.js';

interface HealthHandlersDeps {
  readonly reads: StateReads;
  readonly health: JobHealthCache;
  readonly clock: Clock;
}

export function healthHandlers({
  reads,
  health: cache,
  clock,
}: HealthHandlersDeps): RouteHandlers<typeof HEALTH_ROUTES> {
  const lists = new EncodedLists();

  async function read(
    request: ApiRequest,
    query: Parameters<typeof awaitHealth>[0],
  ): Promise<StateRead<StateSnapshot>> {
    await reads.readRows([], readOptions(request));
    await awaitHealth(query, blockingReadOptions(request), { cache, clock, slicer: REQUEST_SLICER });
    const index = query.indexNow();
    return { ...(await reads.readRows([], readOptions(request))), index };
  }

  return {
    listHealth: async (request) => {
      const { statuses } = request.parameters;
      const named = namespaceOf(request.query);
      const wasVisible = await visibleNamespaces(request, 'list-jobs');
      const found = await read(request, { indexNow: () => cache.listIndex(wasVisible, statuses) });
      // The caller's policies may have changed during the wait.
      const isVisible = await visibleNamespaces(request, 'list-jobs');
      const acl = await request.permissions();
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
          const mayRead = acl.allowNamespaceOperation(row.namespace, 'read-job');
          return encodeHealth(jobOfRow(snapshot, row), mayRead ? health : { status: health.status, reason: '' });
        };
        const query = { ...list, prefix: named === '*' ? '' : `${named}/${prefix}` };
        return shownAs(listSteps(snapshot, JOBS, query, { where, view }), view);
      });
    },

    health: async (request) => {
      const key = keyOf(request);
      const found = await read(request, { job: key, indexNow: () => cache.indexOf(key) });
      const health = cache.healthOf(key);
      if (health === undefined) throw regionError('JOB_NOT_FOUND');
      return json(encodeHealth(jobIn(found.value, request), health), readHeaders(found));
    },
  };
}

/** With its keys in order and without absent ones, an item takes the fast path of the JSON encoder. */
function encodeHealth({ id, namespace, parentId, type }: Job, health: JobHealth): object {
  const { sinceMs = 0 } = health;
  const fields = {
    AllocID: health.allocationId,
    ChildID: health.childId,
    DeploymentID: health.deploymentId,
    Desired: health.desired,
    EvalID: health.evaluationId,
    Group: health.group,
    ID: id,
    Namespace: namespace,
    ParentID: parentId,
    Reason: health.reason,
    Running: health.running,
    // Nodes report some of these times, and `toJSON` tolerates invalid ones.
    Since: sinceMs > 0 ? new Date(sinceMs).toJSON() : undefined,
    Status: health.status,
    Task: health.task,
    Type: type,
  };
  const present: Record<string, unknown> = {};
  for (const name in fields) {
    const value = fields[name as keyof typeof fields];
    if (value !== undefined && value !== null) present[name] = value;
  }
  return present;
}
