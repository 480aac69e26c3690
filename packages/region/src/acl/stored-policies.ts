import type { AclPolicy } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { ACL_POLICIES, UNREADABLE_POLICY } from '@steppe/state';
import { rowUnreadable, unreadableIn } from '../unreadable/unreadable-rows.js';

/** Looks up a policy of a token or role, including the one that an unreadable role names. */
export const policyNamed = (reader: StateReader, name: string): AclPolicy | undefined =>
  name === UNREADABLE_POLICY.name ? UNREADABLE_POLICY : reader.get(ACL_POLICIES, name);

/** All policies, to find those of a task. @throws ROW_UNREADABLE if an unreadable one could be attached to any job */
export function attachablePolicies(reader: StateReader): readonly AclPolicy[] {
  for (const { table, key, value } of unreadableIn(reader, ACL_POLICIES)) {
    const isKnown = value.includes('"JobACL":null') || reader.get(ACL_POLICIES, key)?.jobAcl !== undefined;
    if (!isKnown) throw rowUnreadable(table, key);
  }
  return reader.rows(ACL_POLICIES);
}
