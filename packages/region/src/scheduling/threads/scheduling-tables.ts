import type { Commit, Table } from '@steppe/state';
import { HOST_VOLUMES, NODES, SCHEDULER_CONFIGURATION, VOLUME_CLAIMS } from '@steppe/state/internal';

/** The tables that a scheduler thread copies whole. None of them contains credentials. */
export const SCHEDULING_TABLES: readonly Table[] = [NODES, HOST_VOLUMES, VOLUME_CLAIMS, SCHEDULER_CONFIGURATION];

const NAMES: ReadonlySet<string> = new Set(SCHEDULING_TABLES.map(({ name }) => name));

/** Limits a commit to the tables that a thread copies; `undefined` if it changes none of them. */
export function schedulingCommit({ index, mutations }: Commit): Commit | undefined {
  const copied = mutations.filter(({ table }) => NAMES.has(table));
  return copied.length === 0 ? undefined : { index, mutations: copied };
}
