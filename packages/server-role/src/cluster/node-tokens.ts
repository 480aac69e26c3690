import { TokenReference } from '@steppe/acl/internal';
import { StatusPing } from '@steppe/agent-core/internal';
import { apiError } from '@steppe/http';
import type { RpcClient } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import { ACL_TOKENS, type StateStore } from '@steppe/state';
import type { Secret } from '@steppe/values';
import type { ForeignTokens } from '../authentication/foreign-tokens.js';

export interface NodeTokensDeps {
  readonly state: StateStore;
  /** RPC addresses of the other servers of the region. */
  readonly servers: () => readonly string[];
  readonly rpc: Pick<RpcClient, 'call'>;
  readonly clock: Clock;
  readonly foreign?: Pick<ForeignTokens, 'referenceTo'>;
}

const PING_TIMEOUT_MS = 1_000;
/** How long the responses of the other servers are cached. */
const CACHE_MS = 10_000;

/** Withholds the secrets of ACL tokens from nodes, which could otherwise impersonate any user who reads a log. */
export class NodeTokens {
  readonly #deps: NodeTokensDeps;
  #support: { readonly untilMs: number; readonly isComplete: Promise<boolean> } | undefined;

  constructor(deps: NodeTokensDeps) {
    this.#deps = deps;
  }

  /** The credential to send to a node in place of the caller's. @throws PERMISSION_DENIED */
  async substitute(credential: Secret): Promise<Secret> {
    // Nodes trust references from servers, so one that a node has captured must not be forwarded.
    if (TokenReference.matches(credential.reveal())) throw apiError('PERMISSION_DENIED');
    const sealed = this.#deps.foreign?.referenceTo(credential);
    if (sealed !== undefined) return sealed;
    const reference = TokenReference.of(credential);
    const [token] = this.#deps.state.snapshot().find(ACL_TOKENS, 'secret', reference.digest);
    return token !== undefined && (await this.#allServersResolveReferences()) ? reference : credential;
  }

  /** The node may look the reference up on any server, and those of earlier releases would reject it. */
  #allServersResolveReferences(): Promise<boolean> {
    const { servers, rpc, clock } = this.#deps;
    const nowMs = clock.monotonic();
    if (this.#support === undefined || nowMs >= this.#support.untilMs) {
      const responses = servers().map((address) =>
        rpc.call(address, StatusPing, null, { timeoutMs: PING_TIMEOUT_MS }).then(
          ({ resolvesTokenReferences }) => resolvesTokenReferences === true,
          // An unreachable server is no reason to reveal a secret.
          () => true,
        ),
      );
      this.#support = {
        untilMs: nowMs + CACHE_MS,
        isComplete: Promise.all(responses).then((all) => all.every(Boolean)),
      };
    }
    return this.#support.isComplete;
  }
}
