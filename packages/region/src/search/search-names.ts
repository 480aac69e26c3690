import type { Job } from '@steppe/domain';
import { ALLOCATIONS, JOBS, NODES } from '@steppe/state';
import { jobOfRow } from '../scheduling/job-rows.js';
import type { NamedMatch, SearchContext } from './search-context.js';

type NamedContext = 'jobs' | 'allocs' | 'nodes' | 'vars' | 'namespaces' | 'node_pools';

/** The `names` of the built-in search contexts. */
export const NAMES: Readonly<Record<NamedContext, NonNullable<SearchContext['names']>>> = {
  *jobs(reader, scope) {
    const { namespace } = scope;
    for (const row of reader.range(JOBS, namespace === '*' ? {} : { prefix: `${namespace}/` })) {
      if (scope.isWithin(row.namespace)) yield namesIn(jobOfRow(reader, row));
    }
  },
  *allocs(reader, scope) {
    for (const { id, name, namespace } of reader.range(ALLOCATIONS)) {
      if (scope.isWithin(namespace)) yield [{ kind: 'allocs', id: name, scope: [namespace, id] }];
    }
  },
  *nodes(reader) {
    for (const { id, name, nodeClass } of reader.range(NODES)) {
      yield [
        { kind: 'nodes', id: name, scope: [id] },
        { kind: 'classes', id: nodeClass, scope: [id] },
      ];
    }
  },
  *vars(reader, scope) {
    for (const { namespace, path } of scope.variables(reader, '')) {
      yield [{ kind: 'vars', id: path, scope: [namespace, path] }];
    }
  },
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
