import { ConnectionFailed, UnexpectedResponse, type AgentMember, type ApiClient } from '@steppe/api';
import { healthReportIn } from '../health-report.js';
import { isStarting, type Evidence } from './diagnose.js';
import { quorumOf, type Quorum } from './quorum.js';

interface ProbeOptions {
  /** Both clients are for the region that the page shows, and do not retry. Public routes need no valid token. */
  readonly anonymous: ApiClient;
  readonly signedIn: ApiClient;
  /** The region that the page shows, and that of the agent. */
  readonly region: string;
  readonly homeRegion: string;
  /** A signal that aborts after a time. */
  readonly timeout: (ms: number) => AbortSignal;
  /** Called as soon as requests may be waiting for a leader in vain, before the cause is known. */
  readonly onLeaderInDoubt: () => void;
}

/** An agent answers these questions from its memory. */
const PATIENCE_MS = 5_000;
const SECOND_CHANCE_MS = 3_000;
/** A server tries for five seconds to reach the leader. */
const FORWARDING_MS = 8_000;
/** Statuses of a proxy that does not reach the agent. */
const OF_GATEWAY: ReadonlySet<number> = new Set([502, 503, 504]);
/** Codes of requests that did not reach a leader. */
export const LEADER_ERRORS: ReadonlySet<string> = new Set(['NO_LEADER', 'LEADER_UNREACHABLE', 'RPC_UNREACHABLE']);

const isUnreachable = (error: unknown): boolean =>
  error instanceof ConnectionFailed ||
  (error instanceof UnexpectedResponse && error.code === '' && OF_GATEWAY.has(error.status));

const isTimeout = (error: unknown): boolean => error instanceof Error && /^(Timeout|Abort)Error$/.test(error.name);

function reasonOf(error: unknown): string {
  if (isTimeout(error)) return 'no response in time';
  // The body of another server's error is a whole page.
  if (error instanceof UnexpectedResponse && !error.body.trimStart().startsWith('<')) {
    return error.body.trim() || `status ${error.status}`;
  }
  return error instanceof Error ? error.message : String(error);
}

type Health = { readonly server?: { readonly ok: boolean; readonly message: string; readonly code?: string } };
type Trouble = { readonly trouble?: string; readonly code?: string };

const troubleIn = ({ server }: Health): Trouble =>
  server?.ok === false ? { trouble: server.message, ...(server.code !== undefined && { code: server.code }) } : {};
const asReport = (error: unknown): Health => healthReportIn(error) as Health;
/** The health message of an agent that is not a server. */
const NO_SERVER = 'server not enabled';

/** Finds out whether the region works, with requests that never wait for a leader. An instance is for one token. */
export class Probe {
  readonly #options: ProbeOptions;
  /** Questions that the token may not ask. */
  readonly #denied = new Set<string>();
  #isClientAgent = false;

  constructor(options: ProbeOptions) {
    this.#options = options;
  }

  /**
   * @param doubtsLeader - whether requests have failed to reach the leader
   * @returns `undefined` if the responses prove nothing
   */
  async run(doubtsLeader: boolean): Promise<Evidence | undefined> {
    const { anonymous, timeout, onLeaderInDoubt, region, homeRegion } = this.#options;
    let address: string;
    try {
      address = await anonymous.get('/v1/status/leader', { stale: true }, { signal: timeout(PATIENCE_MS) });
    } catch (error) {
      return this.#explain(error);
    }
    const ownTrouble = async (): Promise<Trouble> =>
      region === homeRegion && !this.#isClientAgent ? this.#findOwnTrouble().catch(() => ({})) : {};
    if (address === '') {
      onLeaderInDoubt();
      const own = await ownTrouble();
      // A starting server cannot check tokens, and keeps such requests waiting.
      return {
        state: 'no-leader',
        ...own,
        quorum: isStarting(own.trouble) ? undefined : await this.#fetchQuorum(false),
      };
    }
    if (doubtsLeader && !(await this.#canReachLeader())) return { state: 'leader', address, isReachable: false };
    const quorum = await this.#fetchQuorum(true);
    const health = await this.#fetchLeaderHealth();
    const trouble = health === undefined ? await ownTrouble() : troubleIn(health);
    return { state: 'leader', address, isReachable: true, quorum, ...trouble };
  }

  /** Tells a failure of the agent from one behind it. The second request also rules out a single lost connection. */
  async #explain(error: unknown): Promise<Evidence | undefined> {
    const { region, homeRegion, onLeaderInDoubt } = this.#options;
    // Reads that wait for a leader can take all of the browser's connections, and make the agent seem silent.
    if (isTimeout(error)) onLeaderInDoubt();
    try {
      await this.#findOwnTrouble();
    } catch (second) {
      if (isUnreachable(second)) return { state: 'unreachable' };
      return isTimeout(second) ? { state: 'silent' } : { state: 'error', reason: reasonOf(second) };
    }
    if (isUnreachable(error)) return undefined;
    const reason = reasonOf(error);
    const code = error instanceof UnexpectedResponse ? error.code : undefined;
    // Errors that a server has sent have a code.
    const isFromClient = region === homeRegion || code === '' || code === 'NO_SERVERS';
    if (this.#isClientAgent && isFromClient) return { state: 'no-servers', reason };
    if (region !== homeRegion) return { state: 'no-region', reason };
    return isTimeout(error) ? undefined : { state: 'error', reason };
  }

  /** Why the server that serves the page is unhealthy. @throws if the agent does not tell */
  async #findOwnTrouble(): Promise<Trouble> {
    const { anonymous, timeout, homeRegion } = this.#options;
    const asked = { type: ['server'], stale: true, region: homeRegion } as const;
    const signal = timeout(SECOND_CHANCE_MS);
    const own = troubleIn(await anonymous.get('/v1/agent/health', asked, { signal }).catch(asReport));
    this.#isClientAgent = own.trouble === NO_SERVER;
    return this.#isClientAgent ? {} : own;
  }

  /** Only the leader writes, so only it notices some faults of the storage. */
  #fetchLeaderHealth(): Promise<Health | undefined> {
    return this.#askIfAllowed('health', (client, signal) =>
      client
        .get('/v1/agent/health', { type: ['server'], server_id: 'leader', stale: true }, { signal })
        .catch(asReport),
    );
  }

  /** Sends a small read that is forwarded to the leader. A refusal is a response, too. */
  #canReachLeader(): Promise<boolean> {
    const { signedIn, timeout } = this.#options;
    return signedIn.get('/v1/namespaces', { prefix: 'default' }, { signal: timeout(FORWARDING_MS) }).then(
      () => true,
      (error: unknown) => !isTimeout(error) && !(error instanceof UnexpectedResponse && LEADER_ERRORS.has(error.code)),
    );
  }

  async #fetchQuorum(hasLeader: boolean): Promise<Quorum | undefined> {
    const pool = await this.#askIfAllowed('members', (client, signal) =>
      client.get('/v1/agent/members', {}, { signal }),
    );
    if (pool === undefined) return undefined;
    const members: readonly AgentMember[] = pool.Members.filter(
      ({ Tags }) => Tags?.['region'] === this.#options.region,
    );
    const seen = quorumOf(members);
    if (hasLeader && seen.failed.length === 0 && seen.total >= seen.expected) return seen;
    const raft = await this.#askIfAllowed('peers', (client, signal) =>
      client.get('/v1/operator/raft/configuration', { stale: true }, { signal }),
    );
    return quorumOf(members, raft?.Servers ?? undefined);
  }

  /** `undefined` if the token may not ask, or if there is no answer. */
  async #askIfAllowed<T>(
    name: string,
    ask: (client: ApiClient, signal: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    const { signedIn, timeout } = this.#options;
    if (this.#denied.has(name)) return undefined;
    return ask(signedIn, timeout(PATIENCE_MS)).catch((error: unknown) => {
      if (error instanceof UnexpectedResponse && error.status === 403) this.#denied.add(name);
      return undefined;
    });
  }
}
