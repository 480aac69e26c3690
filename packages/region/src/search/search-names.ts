import type { Job } from '@steppe/domain';
import { ALLOCATIONS, JOBS, NODES } from '@steppe/state';
import { jobOfRow } from '../scheduling/job-rows.js';
import { Scan } from './scan.js';
import type { NamedMatch, SearchContext } from './search-context.js';

type NamedContext = 'jobs' | 'allocs' | 'nodes' | 'vars' | 'namespaces' | 'node_pools';

/** The `names` of the built-in search contexts. */
export const NAMES: Readonly<Record<NamedContext, NonNullable<SearchContext['names']>>> = {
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
