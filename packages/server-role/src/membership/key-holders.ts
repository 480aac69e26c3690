import { clientKeyId, CLIENT_KEYS_ATTRIBUTE } from '@steppe/agent-core/internal';
import { SERVER_CERTIFICATE } from '@steppe/region/internal';
import { deriveClientKey } from '@steppe/rpc/internal';
import type { StateReader } from '@steppe/state';
import { NODE_SECRETS, NODES } from '@steppe/state/internal';
import type { Secret } from '@steppe/values';

const MAX_NAMED = 3;

/** Says which nodes could not connect without TLS if only these cluster keys remained. A node that is down may return. */
export function refuseLockout(state: StateReader, remaining: readonly Secret[]): string | undefined {
  const ids = new Set(remaining.map((key) => clientKeyId(deriveClientKey(key))));
  const lockedOut = state.rows(NODES).filter(({ id, attributes }) => {
    const held = attributes[CLIENT_KEYS_ATTRIBUTE]?.split(',');
    if (held !== undefined) return !held.some((each) => ids.has(each));
    return state.get(NODE_SECRETS, id)?.certificateKeys?.at(-1) !== SERVER_CERTIFICATE;
  });
  if (lockedOut.length === 0) return undefined;
  const names = lockedOut.slice(0, MAX_NAMED).map(({ name }) => name);
  const others = lockedOut.length > MAX_NAMED ? ` and ${lockedOut.length - MAX_NAMED} more` : '';
  return (
    `the change would lock out nodes that have not reported a remaining key: ${names.join(', ')}${others}. ` +
    'Install the new key, set their client.key to the output of `steppe operator gossip keyring client-key`, and reload them. ' +
    'Upgrade older nodes first, and evict those that will not return'
  );
}
