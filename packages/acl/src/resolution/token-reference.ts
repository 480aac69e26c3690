import { secretDigest } from '@steppe/domain/internal';
import { Secret } from '@steppe/values';

const PREFIX = 'steppe-token-reference-';

/**
 * Stands in for the secret of a token in a request that a server forwards to a node. The node can look up the token's
 * rights with it, but cannot use them: resolvers only accept an instance of this class, never its string form.
 */
export class TokenReference extends Secret {
  static of(secret: Secret): TokenReference {
    return new TokenReference(PREFIX + secretDigest(secret));
  }

  /** Whether a credential has the string form of a reference, whoever sent it. */
  static matches(text: string): boolean {
    return text.toLowerCase().startsWith(PREFIX);
  }

  /** Reads a credential from a source that may send references. */
  static orSecret(text: string): Secret {
    return TokenReference.matches(text) ? new TokenReference(text) : new Secret(text);
  }

  /** The `secretDigest` of the token. */
  get digest(): string {
    return this.reveal().slice(PREFIX.length);
  }
}
