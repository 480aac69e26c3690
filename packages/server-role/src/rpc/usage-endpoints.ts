import { NodeReportUsage } from '@steppe/agent-core/internal';
import type { UsageHistory } from '@steppe/domain/internal';
import type { RegionUsage } from '@steppe/region/internal';
import { defineRpcMethod, rpcEndpoint, type RpcClient, type RpcEndpoint } from '@steppe/rpc';
import type { Leader } from '@steppe/state';
import { Secret } from '@steppe/values';
import type { OnLeader } from './drain-endpoints.js';

/** Returns the points of the region's usage history, beginning at a slot. */
const StatusUsageHistory = defineRpcMethod<{ readonly slot: number }, UsageHistory>('Status.UsageHistory', {
  callers: ['server'],
});

const FETCH_TIMEOUT_MS = 5_000;

/** Endpoints for nodes that report their usage, and for followers that copy the region's history. */
export const usageEndpoints = (usage: RegionUsage, onLeader: OnLeader): readonly RpcEndpoint[] => [
  rpcEndpoint(
    NodeReportUsage,
    onLeader(NodeReportUsage, async ({ nodeId, secretId, ...report }) => ({
      intervalMs: usage.report({ id: nodeId, secret: new Secret(secretId) }, report),
    })),
  ),
  rpcEndpoint(StatusUsageHistory, async ({ slot }) => usage.pointsFrom(slot)),
];

export const usagePointsFetcher =
  (rpc: RpcClient) =>
  ({ rpcAddress }: Leader, slot: number, signal: AbortSignal): Promise<UsageHistory> =>
    rpc.call(rpcAddress, StatusUsageHistory, { slot }, { signal, timeoutMs: FETCH_TIMEOUT_MS });
