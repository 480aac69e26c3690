import { clientKeyId, CLIENT_KEYS_ATTRIBUTE } from '@steppe/agent-core/internal';
import { SERVER_CERTIFICATE } from '@steppe/region/internal';
import { deriveClientKey, MAX_KEYS } from '@steppe/rpc/internal';
import type { StateReader } from '@steppe/state';
import { NODE_SECRETS, NODES } from '@steppe/state/internal';
import type { Secret } from '@steppe/values';

const MAX_NAMED = 3;

/**
 * Names the nodes that could no longer connect without TLS after a change of the cluster keys. Nodes that are down
 * count too, because they may return.
 */
export function refuseLockout(
  readState: () => StateReader,
  before: readonly Secret[],
  after: readonly Secret[],
): string | undefined {
  const ids = acceptedIds(after);
  if (acceptedIds(before).every((id) => ids.includes(id))) return undefined;
  const state = readState();
  const lockedOut = state.rows(NODES).filter(({ id, attributes }) => {
    const held = attributes[CLIENT_KEYS_ATTRIBUTE]?.split(',');
    if (held !== undefined) return !held.some((each) => ids.includes(each));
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

/** A handshake tries only the first keys of the ring. */
const acceptedIds = (keys: readonly Secret[]): readonly string[] =>
  keys.slice(0, MAX_KEYS).map((key) => clientKeyId(deriveClientKey(key)));
