import { ConnectionFailed, UnexpectedResponse, type ApiClient } from '@steppe/api';
import { sendSteppeOnly } from '@steppe/api/internal';
import { sleep, type Clock } from '@steppe/runtime';
import { mapLimit, retry, withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';

const PATH = '/v1/operator/ca/rotation';
const CONCURRENT_RENEWALS = 16;
const REQUEST_TIMEOUT_MS = 60_000;
/** About half a minute, which outlasts an election or the restart of an agent. */
const RETRY = { backoff: { baseMs: 250, maxMs: 3_000 }, maxAttempts: 14 };
/** Running calls finish in this time, and the tunnels of etcd take over the new files. */
const SETTLE_MS = 3_000;

const STAGES = {
  trust: { next: 'issue', text: '1/3 Adding the new CA to all agents' },
  issue: { next: 'retire', text: '2/3 Replacing their certificates' },
  retire: { next: 'done', text: '3/3 Removing the old CA, and closing the connections that depend on it' },
} as const;
type Stage = keyof typeof STAGES | 'done';

interface RotationDriverOptions {
  readonly force: boolean;
  readonly days: number | undefined;
  /** Called again after `saveCas`, to read the new CAs. */
  readonly connect: () => ApiClient;
  readonly saveCas: (bundle: string) => void;
  readonly print: (line: string) => void;
  readonly clock: Clock;
}

/** Alternates between moving the servers to the next stage and renewing all clients. */
export class RotationDriver {
  /** The agents that `force` has skipped, with the reasons. */
  readonly skipped = new Map<string, string>();
  /** Whether the region may be between two CAs. */
  hasBegun = false;
  readonly #options: RotationDriverOptions;
  #client: ApiClient;

  constructor(options: RotationDriverOptions) {
    this.#options = options;
    this.#client = options.connect();
  }

  /** @returns the CAs that the region trusts afterwards */
  async run(): Promise<string> {
    const { force, days, connect, saveCas, print, clock } = this.#options;
    const { Replaces, Servers } = await this.#checkServers();
    // A trial renewal finds the clients that cannot renew, before anything has changed.
    if (!this.hasBegun) await this.#renewClients();
    this.#stopUnlessForced();
    print(
      `${this.hasBegun ? 'Resuming the rotation' : 'Rotating the CA'}. These servers get the new key: ${Servers.join(', ')}`,
    );
    this.hasBegun = true;
    // Servers that are at a later stage answer with that stage.
    let wanted: Stage = 'trust';
    for (;;) {
      const step = { Replaces, Stage: wanted, Force: force, ...(days !== undefined && { Days: days }) };
      const reached: { Stage: Stage; CA: string } = await this.#send((signal) =>
        this.#client.put(PATH, {}, step, { signal }),
      );
      saveCas(reached.CA);
      if (reached.Stage === 'done') return reached.CA;
      this.#client = connect();
      print(STAGES[reached.Stage].text);
      if (reached.Stage === 'retire') await sleep(clock, SETTLE_MS);
      await this.#renewClients();
      if (reached.Stage === 'issue') await sleep(clock, SETTLE_MS);
      await this.#checkServers();
      this.#stopUnlessForced();
      wanted = STAGES[reached.Stage].next;
    }
  }

  async #checkServers(): Promise<{ readonly Replaces: string; readonly Servers: readonly string[] }> {
    const status = await this.#send((signal) =>
      sendSteppeOnly('the rotation of a CA', () => this.#client.get(PATH, {}, { signal })),
    );
    const { Servers: peers } = await this.#send((signal) =>
      this.#client.get('/v1/operator/raft/configuration', {}, { signal }),
    );
    this.hasBegun ||= status.Stage !== 'done';
    // Gossip forgets servers that still vote.
    const missing = peers.filter(({ Node }) => !status.Servers.includes(Node));
    const [voters = 0, lost = 0] = [peers, missing].map((list) => list.filter(({ Voter }) => Voter).length);
    const absent = [...new Set([...status.Absent, ...missing.map(({ Node }) => Node)])];
    if (lost > 0 && 2 * lost >= voters)
      throw new Error(`The region would lose its quorum. Start ${absent.join(', ')} first.`);
    if (status.Regions.length > 0 && !this.#options.force) {
      throw new Error(
        `Federated regions are cut off if they share this CA: ${status.Regions.join(', ')}. Change a shared CA by hand. If each has its own, pass -force.`,
      );
    }
    for (const name of status.Servers) this.skipped.delete(`server ${name}`);
    for (const name of absent) this.skipped.set(`server ${name}`, 'it is not running, or cannot be reached');
    return status;
  }

  /** Lists the nodes until no new one appears, because machines may be joining. */
  async #renewClients(): Promise<void> {
    const seen = new Set<string>();
    for (;;) {
      const listed = await this.#send((signal) => this.#client.get('/v1/nodes', {}, { signal }));
      const nodes = listed.filter(({ ID }) => !seen.has(ID));
      if (nodes.length === 0) return;
      await mapLimit(nodes, CONCURRENT_RENEWALS, async ({ ID, Name, Status }) => {
        seen.add(ID);
        const agent = `node ${Name} (${ID.slice(0, 8)})`;
        const problem = ['down', 'disconnected'].includes(Status) ? `it is ${Status}` : await this.#renew(ID, agent);
        if (problem === undefined) this.skipped.delete(agent);
        else this.skipped.set(agent, problem);
      });
    }
  }

  /** @returns why it failed, if it did */
  async #renew(id: string, agent: string): Promise<string | undefined> {
    // A node that is reconnecting is not found.
    const isRetryable = (error: unknown): boolean =>
      !this.skipped.has(agent) && !(error instanceof UnexpectedResponse && [400, 403].includes(error.status));
    try {
      await this.#send(
        (signal) => this.#client.put('/v1/agent/tls/renew', { node_id: id }, undefined, { signal }),
        isRetryable,
      );
      return undefined;
    } catch (error) {
      // This error says nothing about the node, so `force` must not skip it.
      if (error instanceof ConnectionFailed) throw error;
      return reasonOf(error);
    }
  }

  #stopUnlessForced(): void {
    if (this.#options.force || this.skipped.size === 0) return;
    throw new Error(
      `These agents would be cut off:\n${listAgents(this.skipped)}\nBring them back or remove them. Or pass -force, and afterwards repeat \`steppe join\` on them with a new token.`,
    );
  }

  #send<Reply>(
    request: (signal: AbortSignal) => Promise<Reply>,
    isRetryable = (error: unknown): boolean =>
      error instanceof UnexpectedResponse ? error.status >= 500 : this.hasBegun,
  ): Promise<Reply> {
    const { clock } = this.#options;
    return retry({ ...RETRY, clock, isRetryable }, () =>
      withDeadline({ clock, timeoutMs: REQUEST_TIMEOUT_MS }, request),
    );
  }
}

const reasonOf = (error: unknown): string => (error instanceof UnexpectedResponse ? error.body : errorMessage(error));

export const listAgents = (agents: ReadonlyMap<string, string>): string =>
  Array.from(agents, ([agent, reason]) => `  ${agent}: ${reason}`)
    .toSorted()
    .join('\n');
