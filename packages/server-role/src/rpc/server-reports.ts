import type { AgentClock } from '@steppe/agent-core/internal';
import { hasFailingMember, type ServerReport } from '@steppe/region/internal';
import { defineRpcMethod, rpcEndpoint, type RpcClient, type RpcContribution, type RpcEndpoint } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import type { ClockOffset } from '@steppe/runtime/internal';
import type { Leadership, StateEngine, StateStore } from '@steppe/state';
import type { LeaderContact } from '../cluster/leader-contact.js';

/**
 * How up to date the state of a server is. The request is the offset of that server's clock from the majority, if the
 * leader knows it.
 */
const StatusServerReport = defineRpcMethod<ClockOffset | null, ServerReport>('Status.ServerReport', {
  callers: ['server'],
});

/** Timeout for fetching a report. */
const RESPONSE_TIMEOUT_MS = 2_000;

export interface ServerReportsDeps {
  readonly state: StateStore;
  readonly engine: Pick<StateEngine, 'trouble'>;
  readonly leadership: Leadership;
  readonly ownClock: Pick<AgentClock, 'update'>;
  readonly contact: Pick<LeaderContact, 'didHear'>;
  readonly extensions?: readonly string[];
  readonly clock: Clock;
}

/** Reports to other servers how up to date the local state is. */
export class ServerReports implements RpcContribution {
  readonly endpoints: readonly RpcEndpoint[];

  constructor({ state, engine, leadership, ownClock, contact, extensions = [], clock }: ServerReportsDeps) {
    const report = async (offset: ClockOffset | null): Promise<ServerReport> => {
      contact.didHear();
      ownClock.update(isOffset(offset) ? offset : undefined);
      const begunAt = clock.monotonic();
      // The state's freshness is only confirmed periodically, so its age is meaningful only after catching up.
      const ageMs = await state.catchUp().then(
        () => clock.monotonic() - begunAt,
        () => state.ageMs,
      );
      const isMemberFailing = hasFailingMember(engine);
      return { index: state.index, term: leadership.term, ageMs, isMemberFailing, nowMs: clock.now(), extensions };
    };
    this.endpoints = [rpcEndpoint(StatusServerReport, report)];
  }
}

const isOffset = (offset: ClockOffset | null): offset is ClockOffset =>
  Number.isFinite(offset?.offsetMs) && Number.isFinite(offset?.errorMs);

/** Fetches the report of another server. @throws as {@link RpcClient.call} */
export const fetchServerReport = (
  rpc: RpcClient,
  address: string,
  { offset, ...options }: { readonly signal?: AbortSignal; readonly offset?: ClockOffset | undefined } = {},
): Promise<ServerReport> =>
  rpc.call(address, StatusServerReport, offset ?? null, { ...options, timeoutMs: RESPONSE_TIMEOUT_MS });
