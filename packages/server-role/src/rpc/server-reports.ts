import type { ServerReport } from '@steppe/region';
import type { RpcClient, RpcContribution, RpcEndpoint } from '@steppe/rpc';
import { defineRpcMethod, rpcEndpoint } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import type { Leadership, StateStore } from '@steppe/state';

/** How up to date the state of a server is. */
const StatusServerReport = defineRpcMethod<null, ServerReport>('Status.ServerReport', { callers: ['server'] });

/** Timeout for fetching a report. */
const RESPONSE_TIMEOUT_MS = 2_000;

export interface ServerReportsDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
}

/** Reports to other servers how up to date the local state is. */
export class ServerReports implements RpcContribution {
  readonly endpoints: readonly RpcEndpoint[];

  constructor({ state, leadership, clock }: ServerReportsDeps) {
    const report = async (): Promise<ServerReport> => {
      const begunAt = clock.monotonic();
      // The state's freshness is only confirmed periodically, so its age is meaningful only after catching up.
      const ageMs = await state.catchUp().then(
        () => clock.monotonic() - begunAt,
        () => state.ageMs,
      );
      return { index: state.index, term: leadership.term, ageMs };
    };
    this.endpoints = [rpcEndpoint(StatusServerReport, report)];
  }
}

/** Fetches the report of another server. @throws as {@link RpcClient.call} */
export const fetchServerReport = (
  rpc: RpcClient,
  address: string,
  options: { readonly signal?: AbortSignal } = {},
): Promise<ServerReport> => rpc.call(address, StatusServerReport, null, { ...options, timeoutMs: RESPONSE_TIMEOUT_MS });
