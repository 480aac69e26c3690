import type { AclToken } from '@steppe/domain';
import type { AuthMethod } from '@steppe/domain/internal';
import type { Indexed, StateReader, StateStore } from '@steppe/state';
import { ACL_TOKENS, AUTH_METHODS } from '@steppe/state/internal';
import { wildcardMatcher } from '@steppe/values/internal';
import { fillTemplate } from './name-template.js';

/** Tokens deleted in one transaction. It exceeds the number of concurrent logins, so these cannot keep a method alive. */
const BATCH = 500;

/**
 * Deletes an auth method and its tokens. The method goes with the last of them, so an interrupted call can be repeated.
 * @param check - runs at the start of each transaction, and throws to refuse it
 * @returns whether the method existed
 */
export async function deleteMethod(
  state: StateStore,
  name: string,
  check?: (reader: StateReader) => void,
): Promise<Indexed<boolean>> {
  for (;;) {
    const { index, value } = await state.transact((tx) => {
      check?.(tx);
      const batch: string[] = [];
      for (const { accessorId } of tokensOf(tx, name)) if (batch.push(accessorId) === BATCH) break;
      for (const accessorId of batch) tx.delete(ACL_TOKENS, accessorId);
      return batch.length === BATCH ? undefined : tx.delete(AUTH_METHODS, name);
    });
    if (value !== undefined) return { index, value };
  }
}

function* tokensOf(reader: StateReader, name: string): Generator<AclToken> {
  if (name === '') return;
  yield* reader.find(ACL_TOKENS, 'method', name);
  const method = reader.get(AUTH_METHODS, name);
  if (method === undefined) return;
  const matches = tokenMatcher(method);
  const others = reader
    .rows(AUTH_METHODS)
    .filter((other) => other.name !== name)
    .map(tokenMatcher);
  for (const token of reader.find(ACL_TOKENS, 'method', '')) {
    if (matches(token) && !others.some((matchesOther) => matchesOther(token))) yield token;
  }
}

/**
 * Recognizes a method's tokens among those of unknown origin, by the method's name in theirs. A custom format is weaker
 * evidence than the default one, so the TTL and the locality must match too.
 */
function tokenMatcher(method: AuthMethod): (token: AclToken) => boolean {
  const { name, type, tokenNameFormat, maxTokenTtlNs, tokenLocality, createTimeNs } = method;
  const known = new Map([
    ['auth_method_name', name],
    ['auth_method_type', type],
  ]);
  const pattern = fillTemplate(tokenNameFormat, (variable) => known.get(variable) ?? '*');
  const matchesFormat = wildcardMatcher(pattern);
  return (token) => {
    if (token.expirationTtlNs === 0n || token.createTimeNs < createTimeNs) return false;
    if (token.name === `${type}-${name}`) return true;
    const hasSameTerms = token.expirationTtlNs === maxTokenTtlNs && token.isGlobal === (tokenLocality === 'global');
    return hasSameTerms && pattern.includes(name) && matchesFormat(token.name);
  };
}
