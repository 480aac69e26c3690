import type { UsageReport } from '@steppe/domain/internal';
import { USAGE_REPORT } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import { nodeRequest, type NodeProof } from './node-request.js';

/** Reports the latest resource usage of the calling node. The reply says how often the leader wants a report. */
export const NodeReportUsage = defineRpcMethod<NodeProof & UsageReport, { readonly intervalMs: number }>(
  'Node.ReportUsage',
  {
    callers: ['server', 'client'],
    schema: nodeRequest(USAGE_REPORT.entries),
  },
);
