import type { Amounts, UsageReport } from '@steppe/domain/internal';
import { defineRpcMethod } from '@steppe/rpc';
import type { NodeProof } from './drain-methods.js';
import { nodeId } from './node-schema.js';
import { amount, fields, list, name, request } from './schema-parts.js';

/** Far above the number of allocations that run on a node. */
export const MAX_REPORTED_ALLOCATIONS = 10_000;

const amounts = { cpuMhz: amount, memoryBytes: amount };

/** The latest usage of the calling node. The reply says how often the leader wants it. Earlier releases lack it. */
export const NodeReportUsage = defineRpcMethod<NodeProof & UsageReport, { readonly intervalMs: number }>(
  'Node.ReportUsage',
  {
    callers: ['server', 'client'],
    schema: request(
      fields<NodeProof & UsageReport>({
        nodeId,
        secretId: name,
        host: fields<Amounts>(amounts),
        allocations: list(
          fields<UsageReport['allocations'][number]>({ id: name, ...amounts }),
          MAX_REPORTED_ALLOCATIONS,
        ),
      }),
    ),
  },
);
