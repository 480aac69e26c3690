import type { Allocation, Deployment, Evaluation, Job } from '@steppe/domain';
import { EVALUATIONS, JOBS, type StateReader, type Table } from '@steppe/state';
import {
  ALLOCATIONS,
  DEPLOYMENTS,
  NAMESPACES,
  NODE_POOLS,
  NODES,
  SCALING_POLICIES,
  VARIABLES,
} from '@steppe/state/internal';
import { jobOfRow } from '../scheduling/job-rows.js';
import { EXTRA_CONTEXTS } from './extra-contexts.js';
import { Scan } from './scan.js';
import type { NamedMatch, SearchContext } from './search-context.js';
import type { SearchScope } from './search-scope.js';

type NamedContext = 'jobs' | 'allocs' | 'nodes' | 'vars' | 'namespaces' | 'node_pools';

/** The `names` of the built-in search contexts. */
const NAMES: Readonly<Record<NamedContext, NonNullable<SearchContext['names']>>> = {
  jobs: (reader, scope) =>
    Scan.of(reader.range(JOBS, scope.namespace === '*' ? {} : { prefix: `${scope.namespace}/` }), (row) =>
      scope.isWithin(row.namespace) ? namesIn(jobOfRow(reader, row)) : undefined,
    ),
  allocs: (reader, scope) =>
    Scan.of(reader.range(ALLOCATIONS), ({ id, name, namespace }) =>
      scope.isWithin(namespace) ? [{ kind: 'allocs', id: name, scope: [namespace, id] }] : undefined,
    ),
  *nodes(reader) {
    for (const { id, name, nodeClass } of reader.range(NODES)) {
      yield [
        { kind: 'nodes', id: name, scope: [id] },
        { kind: 'classes', id: nodeClass, scope: [id] },
      ];
    }
  },
  vars: (reader, scope) =>
    Scan.of(scope.variables(reader, ''), ({ namespace, path }) => [
      { kind: 'vars', id: path, scope: [namespace, path] },
    ]),
  namespaces: (reader, scope) =>
    scope.namespaces(reader).map(({ name }) => [{ kind: 'namespaces', id: name, scope: [] }]),
  node_pools: (reader, scope) =>
    scope.nodePools(reader).map(({ name }) => [{ kind: 'node_pools', id: name, scope: [] }]),
};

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

function namesIn({ namespace, id, name, taskGroups }: Job): readonly NamedMatch[] {
  return [
    { kind: 'jobs', id: name, scope: [namespace, id] },
    ...taskGroups.flatMap((group): readonly NamedMatch[] => [
      { kind: 'groups', id: group.name, scope: [namespace, id] },
      ...group.tasks.flatMap((task): readonly NamedMatch[] => {
        const { command } = task.config;
        const own = [namespace, id, group.name];
        return [
          { kind: 'tasks', id: task.name, scope: own },
          ...(typeof command === 'string' ? [{ kind: 'commands', id: command, scope: [...own, task.name] }] : []),
        ];
      }),
    ]),
  ];
}
