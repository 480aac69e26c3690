import type { AclPolicy } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { ACL_POLICIES, UNREADABLE_POLICY } from '@steppe/state/internal';
import { rowUnreadable, unreadableIn } from '../unreadable/unreadable-rows.js';

/** Looks up a policy of a token or role, including the placeholder that an unreadable role refers to. */
export const policyNamed = (reader: StateReader, name: string): AclPolicy | undefined =>
  name === UNREADABLE_POLICY.name ? UNREADABLE_POLICY : reader.get(ACL_POLICIES, name);

/** All policies, to find those attached to a workload. @throws ROW_UNREADABLE if an unreadable one might be */
export function attachablePolicies(reader: StateReader): readonly AclPolicy[] {
  for (const { table, key, value } of unreadableIn(reader, ACL_POLICIES)) {
    const isKnown = value.includes('"JobACL":null') || reader.get(ACL_POLICIES, key)?.jobAcl !== undefined;
    if (!isKnown) throw rowUnreadable(table, key);
  }
  return reader.rows(ACL_POLICIES);
}
