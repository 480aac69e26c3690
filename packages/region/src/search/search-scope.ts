import type { Acl, WorkloadClaim } from '@steppe/acl';
import type { Namespace, NodePool, VariableKey } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { VARIABLES } from '@steppe/state/internal';
import { namespacesOf } from '../jobs/namespaces.js';
import { nodePoolsOf } from '../jobs/node-pools.js';
import { Scan } from './scan.js';

const READ_JOB = 'read-job';

/** Limits a search to what the caller may read. */
export class SearchScope {
  /** The permissions of the caller. */
  readonly acl: Acl;
  readonly #claim: WorkloadClaim | undefined;
  /** The requested namespace; `*` for all that the caller may read. */
  readonly namespace: string;

  /** @param options - `claim`: of a task, which may list the variables of its own job */
  constructor({
    acl,
    namespace,
    claim,
  }: {
    readonly acl: Acl;
    readonly namespace: string;
    readonly claim?: WorkloadClaim | undefined;
  }) {
    this.acl = acl;
    this.#claim = claim;
    this.namespace = namespace;
  }

  /** Whether the caller may search jobs, evaluations, allocations and deployments. */
  get hasJobs(): boolean {
    return this.acl.allowNamespaceOperation(this.namespace, READ_JOB);
  }

  get hasScalingPolicies(): boolean {
    return this.#maySeePolicies(this.namespace);
  }

  get hasNodes(): boolean {
    return this.acl.allowNodeRead();
  }

  get hasNodePools(): boolean {
    return this.acl.allowNodePoolSearch();
  }

  /** Whether the caller has any permission in the requested namespace. */
  get hasNamespaces(): boolean {
    return this.acl.allowNamespace(this.namespace);
  }

  /** Whether the caller may search variables; it finds only those that it may list. Nomad: tasks need a policy too. */
  get hasVariables(): boolean {
    return this.acl.allowVariableSearch(this.namespace);
  }

  /** Whether the search covers a namespace. */
  isWithin(namespace: string): boolean {
    return this.namespace === '*'
      ? this.acl.allowNamespaceOperation(namespace, READ_JOB)
      : namespace === this.namespace;
  }

  /** Whether the search covers the scaling policies of a namespace. */
  coversPoliciesOf(namespace: string): boolean {
    return this.namespace === '*' ? this.#maySeePolicies(namespace) : namespace === this.namespace;
  }

  /** Nomad accepts one capability, or two others together. */
  #maySeePolicies(namespace: string): boolean {
    const may = (operation: string): boolean => this.acl.allowNamespaceOperation(namespace, operation);
    return may('list-scaling-policies') || (may('list-jobs') && may(READ_JOB));
  }

  /** Variables whose paths begin with a prefix. */
  variables(reader: StateReader, prefix: string): Iterable<VariableKey> {
    const { namespace: named } = this;
    return Scan.of(reader.range(VARIABLES, named === '*' ? {} : { prefix: `${named}/${prefix}` }), (row) => {
      const { namespace, path } = row;
      const isListed = path.startsWith(prefix) && this.acl.allowVariableOperation(namespace, path, 'list', this.#claim);
      return isListed ? row : undefined;
    });
  }

  namespaces(reader: StateReader): readonly Namespace[] {
    return namespacesOf(reader).filter(({ name }) => this.acl.allowNamespace(name));
  }

  nodePools(reader: StateReader): readonly NodePool[] {
    return nodePoolsOf(reader).filter(({ name }) => this.acl.allowNodePoolOperation(name, 'read'));
  }
}
