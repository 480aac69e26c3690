import type { Acl } from './acl.js';
import { compileAcl, NOTHING } from './compile-acl.js';
import { CompiledAcl } from './compiled-acl.js';

/** Denies everything that a policy could grant. Used for anonymous callers without an `anonymous` policy. */
export const DENY_ALL_ACL: Acl = compileAcl([]);

/** Rights of management tokens. */
export const MANAGEMENT_ACL: Acl = new CompiledAcl({ ...NOTHING, bypass: 'management', client: '', server: '' });

/** Rights of every caller while ACLs are off. */
export const DISABLED_ACL: Acl = new CompiledAcl({ ...NOTHING, bypass: 'disabled' });

/** Rights of servers calling each other. */
export const SERVER_ACL: Acl = new CompiledAcl({ ...NOTHING, agent: 'read', server: 'write' });

/** Rights of a client node of this node pool, identified by its node secret. */
export function clientAcl(pool: string): Acl {
  return new CompiledAcl({ ...NOTHING, agent: 'read', client: 'write', clientPool: pool, server: 'read' });
}

/** Denies even what every workload may do, unlike an ACL without policies. */
class AbsentAcl extends CompiledAcl {
  override allowVariableOperation(): boolean {
    return false;
  }

  override allowServiceRead(): boolean {
    return false;
  }
}

/** Represents a missing ACL: every check is false, so absence never means "allowed". */
export const ABSENT_ACL: Acl = new AbsentAcl(NOTHING);
