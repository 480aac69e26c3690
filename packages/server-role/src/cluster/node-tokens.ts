import { TokenReference } from '@steppe/acl/internal';
import { apiError } from '@steppe/http';
import type { StateStore } from '@steppe/state';
import { ACL_TOKENS } from '@steppe/state/internal';
import type { Secret } from '@steppe/values';
import type { ForeignTokens } from '../authentication/foreign-tokens.js';

export interface NodeTokensDeps {
  readonly state: StateStore;
  readonly foreign?: Pick<ForeignTokens, 'referenceTo'>;
}

/** Withholds the secrets of ACL tokens from nodes, which could otherwise impersonate any user who reads a log. */
export class NodeTokens {
  readonly #deps: NodeTokensDeps;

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
    return token === undefined ? credential : reference;
  }
}
