import type { TaskGroup } from './task-group.js';

/** The ports of a node that a group asks for by number. In JSON, a port among the dynamic ones can have a number too. */
export const staticPortsOf = ({ networks, tasks }: TaskGroup): readonly number[] =>
  [...networks, ...tasks.flatMap(({ resources }) => resources?.networks ?? [])]
    .flatMap(({ reservedPorts, dynamicPorts }) => [...reservedPorts, ...dynamicPorts])
    .flatMap(({ value }) => (value === 0 ? [] : value));
