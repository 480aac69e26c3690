import { encodeUsageHistory } from '@steppe/agent-core/internal';
import type { Node } from '@steppe/domain';
import type { Usage, UsagePoint } from '@steppe/domain/internal';
import { json, type ApiRequest } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import { regionError, type RegionUsage, type StateReads } from '@steppe/region/internal';
import type { Clock } from '@steppe/runtime';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import { JOBS, type JobRow } from '@steppe/state';
import { jobKey, listSteps, NODES } from '@steppe/state/internal';
import type { HandlersOf } from '../resource.js';
import { jsonList } from '../shared/list-reply.js';
import { shownAs } from '../shared/listing.js';
import { READ_JOBS } from '../shared/permissions.js';
import { listQuery, readOptions } from '../shared/read-options.js';
import { resolveVisibleNamespaces } from '../shared/scheduling-reads.js';
import type { USAGE_API } from './contract.js';

interface UsageHandlersDeps {
  readonly reads: StateReads;
  readonly usage: RegionUsage;
  readonly clock: Clock;
}

export const usageHandlers = ({ reads, usage, clock }: UsageHandlersDeps): HandlersOf<typeof USAGE_API> => ({
  regionHistory: async (request) => json(encodeUsageHistory(await REQUEST_SLICER.run(usage.regionHistory(), request))),

  jobHistory: async (request) => {
    const { value: snapshot } = await reads.readRows([], readOptions(request));
    const job = snapshot.get(JOBS, jobKey({ namespace: namespaceOf(request.query), id: request.path['id'] ?? '' }));
    if (job === undefined) throw regionError('JOB_NOT_FOUND');
    return json(encodeUsageHistory(await REQUEST_SLICER.run(usage.jobHistory(job), request)));
  },

  listNodes: async (request) => {
    const current = await REQUEST_SLICER.run(usage.current(), request);
    const read = await reads.readRows([{ table: NODES }], readOptions(request));
    const view = (node: Node): object => {
      const point = current.ofNode(node);
      return { ...encodePoint(point, point.atMs), ID: node.id };
    };
    const page = listSteps(read.value, NODES, listQuery(request.common), { where: selector(request), view });
    return jsonList(request, read, shownAs(page, view));
  },

  listJobs: async (request) => {
    const current = await REQUEST_SLICER.run(usage.current(), request);
    const read = await reads.readRows([{ table: JOBS }], readOptions(request));
    const [isVisible, isSelected] = [await resolveVisibleNamespaces(request, READ_JOBS), selector(request)];
    const named = namespaceOf(request.query);
    const { prefix = '', ...list } = listQuery(request.common);
    const nowMs = clock.now();
    const where = (job: JobRow): boolean => isSelected(job) && job.id.startsWith(prefix) && isVisible(job.namespace);
    const view = (job: JobRow): object => ({
      ...encodePoint(current.ofJob(jobKey(job)), nowMs),
      ID: job.id,
      Namespace: job.namespace,
    });
    const query = { ...list, prefix: named === '*' ? '' : `${named}/${prefix}` };
    return jsonList(request, read, shownAs(listSteps(read.value, JOBS, query, { where, view }), view));
  },
});

function selector({
  parameters,
}: ApiRequest<{ readonly ids: readonly string[] }>): (row: { readonly id: string }) => boolean {
  const ids = new Set(parameters.ids);
  return ({ id }) => ids.size === 0 || ids.has(id);
}

const encodeUsage = ({ used, reserved, total }: Usage): object => ({ Reserved: reserved, Total: total, Used: used });

const encodePoint = ({ cpu, memory }: UsagePoint, atMs: number): object => ({
  CPU: encodeUsage(cpu),
  Memory: encodeUsage(memory),
  Time: Math.floor(atMs / 1_000),
});
