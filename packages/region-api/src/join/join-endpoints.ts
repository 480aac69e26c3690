import { AGENT_ERRORS, type JoinEndpoint } from '@steppe/agent-core/internal';
import type { ServerMember } from '@steppe/gossip';
import { errorFactory } from '@steppe/http';
import { errorMessage } from '@steppe/values';

interface JoinEndpointsDeps {
  /** Whether the state is stored on this server only, so that no other server can join. */
  readonly isSingleServer: boolean;
  readonly own: () => Promise<JoinEndpoint>;
  /** The other alive servers of the region. */
  readonly peers: () => readonly ServerMember[];
  readonly ask: (address: string) => Promise<JoinEndpoint>;
}

/** Finds a server through which machines can join. */
export class JoinEndpoints {
  readonly #deps: JoinEndpointsDeps;

  constructor(deps: JoinEndpointsDeps) {
    this.#deps = deps;
  }

  get isSingleServer(): boolean {
    return this.#deps.isSingleServer;
  }

  /** Prefers this server. @throws ISSUER_MISSING with the reason of each server */
  async find(): Promise<Exclude<JoinEndpoint, { problem: string }>> {
    const own = await this.#deps.own();
    if ('pin' in own) return own;
    const problems = [`the leader: ${own.problem}`];
    for (const { member, peerAddress } of this.#deps.peers()) {
      const answer = await this.#deps.ask(peerAddress).catch((error: unknown) => ({
        problem: errorMessage(error),
      }));
      if ('pin' in answer) return answer;
      problems.push(`${member.name}: ${answer.problem}`);
    }
    throw errorFactory(AGENT_ERRORS)('ISSUER_MISSING', `no server lets machines join (${problems.join('; ')})`);
  }
}
