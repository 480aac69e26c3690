import type { Allocation, Deployment, Evaluation } from '@steppe/domain';
import type { StateReader, Table } from '@steppe/state';
import {
  ALLOCATIONS,
  DEPLOYMENTS,
  EVALUATIONS,
  JOBS,
  NAMESPACES,
  NODE_POOLS,
  NODES,
  SCALING_POLICIES,
  VARIABLES,
} from '@steppe/state';
import { EXTRA_CONTEXTS } from './extra-contexts.js';
import { Scan } from './scan.js';
import type { SearchContext } from './search-context.js';
import { NAMES } from './search-names.js';
import type { SearchScope } from './search-scope.js';

function jobIds(reader: StateReader, prefix: string, scope: SearchScope): Iterable<string> {
  const rows = reader.range(JOBS, scope.namespace === '*' ? {} : { prefix: `${scope.namespace}/${prefix}` });
  return Scan.of(rows, ({ namespace, id }) => (id.startsWith(prefix) && scope.isWithin(namespace) ? id : undefined));
}

/** Searches tables with lowercase ids, ignoring the prefix's case. */
const byId =
  <Row extends Evaluation | Allocation | Deployment>(table: Table<Row>) =>
  (reader: StateReader, prefix: string, scope: SearchScope): Iterable<string> =>
    Scan.of(reader.range(table, { prefix: prefix.toLowerCase() }), ({ id, namespace }) =>
      scope.isWithin(namespace) ? id : undefined,
    );

const policyIds = (reader: StateReader, prefix: string, scope: SearchScope): Iterable<string> =>
  Scan.of(reader.range(SCALING_POLICIES, { prefix: prefix.toLowerCase() }), ({ id, target }) =>
    scope.coversPoliciesOf(target['Namespace'] ?? '') ? id : undefined,
  );

function* nodeIds(reader: StateReader, prefix: string): Iterable<string> {
  for (const { id } of reader.range(NODES, { prefix: prefix.toLowerCase() })) yield id;
}

const named = (all: readonly { readonly name: string }[], prefix: string): readonly string[] =>
  all.map(({ name }) => name).filter((name) => name.startsWith(prefix));

/** The search contexts of the built-in tables. */
export const SEARCH_CONTEXTS = {
  allocations: {
    name: 'allocs',
    table: ALLOCATIONS,
    names: NAMES.allocs,
    isOpen: ({ hasJobs }) => hasJobs,
    ids: byId(ALLOCATIONS),
  },
  deployments: { name: 'deployment', table: DEPLOYMENTS, isOpen: ({ hasJobs }) => hasJobs, ids: byId(DEPLOYMENTS) },
  evaluations: { name: 'evals', table: EVALUATIONS, isOpen: ({ hasJobs }) => hasJobs, ids: byId(EVALUATIONS) },
  jobs: { name: 'jobs', table: JOBS, names: NAMES.jobs, isOpen: ({ hasJobs }) => hasJobs, ids: jobIds },
  namespaces: {
    name: 'namespaces',
    table: NAMESPACES,
    names: NAMES.namespaces,
    isOpen: ({ hasNamespaces }) => hasNamespaces,
    ids: (reader, prefix, scope) => named(scope.namespaces(reader), prefix),
  },
  nodePools: {
    name: 'node_pools',
    table: NODE_POOLS,
    names: NAMES.node_pools,
    isOpen: ({ hasNodePools }) => hasNodePools,
    ids: (reader, prefix, scope) => named(scope.nodePools(reader), prefix),
  },
  nodes: { name: 'nodes', table: NODES, names: NAMES.nodes, isOpen: ({ hasNodes }) => hasNodes, ids: nodeIds },
  scalingPolicies: {
    name: 'scaling_policy',
    table: SCALING_POLICIES,
    isOpen: ({ hasScalingPolicies }) => hasScalingPolicies,
    ids: policyIds,
  },
  variables: {
    name: 'vars',
    table: VARIABLES,
    names: NAMES.vars,
    isOpen: ({ hasVariables }) => hasVariables,
    ids: (reader, prefix, scope): Iterable<string> => Scan.of(scope.variables(reader, prefix), ({ path }) => path),
  },
  ...EXTRA_CONTEXTS,
} satisfies Readonly<Record<string, SearchContext>>;
