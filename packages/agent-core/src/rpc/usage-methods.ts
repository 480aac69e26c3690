import type { UsageReport } from '@steppe/domain/internal';
import { USAGE_REPORT } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import { nodeRequest, type NodeProof } from './node-request.js';

/** The latest usage of the calling node. The reply says how often the leader wants it. */
export const NodeReportUsage = defineRpcMethod<NodeProof & UsageReport, { readonly intervalMs: number }>(
  'Node.ReportUsage',
  {
    callers: ['server', 'client'],
    schema: nodeRequest(USAGE_REPORT.entries),
  },
);
