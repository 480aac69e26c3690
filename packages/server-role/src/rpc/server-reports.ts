import type { ServerReport } from '@steppe/region';
import type { RpcClient, RpcContribution, RpcEndpoint } from '@steppe/rpc';
import { defineRpcMethod, rpcEndpoint } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import type { Leadership, StateStore } from '@steppe/state';

/** How up to date the state of a server is. */
const StatusServerReport = defineRpcMethod<null, ServerReport>('Status.ServerReport', { callers: ['server'] });

/** How long a server may take to answer, milliseconds. */
const ANSWER_MS = 2_000;

export interface ServerReportsDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
}

/** Tells other servers how up to date the state of this one is. */
export class ServerReports implements RpcContribution {
  readonly endpoints: readonly RpcEndpoint[];

  constructor({ state, leadership, clock }: ServerReportsDeps) {
    const report = async (): Promise<ServerReport> => {
      const begunAt = clock.monotonic();
      // The state is only checked from time to time, so its age says little until it has been checked again.
      const ageMs = await state.catchUp().then(
        () => clock.monotonic() - begunAt,
        () => state.ageMs,
      );
      return { index: state.index, term: leadership.term, ageMs };
    };
    this.endpoints = [rpcEndpoint(StatusServerReport, report)];
  }
}

/** Asks another server for its report. @throws as {@link RpcClient.call} */
export const askForReport = (
  rpc: RpcClient,
  address: string,
  options: { readonly signal?: AbortSignal } = {},
): Promise<ServerReport> => rpc.call(address, StatusServerReport, null, { ...options, timeoutMs: ANSWER_MS });
