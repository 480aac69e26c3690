// Reads from jobs and allocations which host volumes they write to.
import type { Allocation, Job, Task, TaskGroup } from '@steppe/api';
import { LOAD_TASK } from '@steppe/domain/internal';

type Request = NonNullable<TaskGroup['Volumes']>[string];

export const groupOf = ({ Job: job, TaskGroup: name }: Allocation): TaskGroup | undefined =>
  job?.TaskGroups?.find(({ Name }) => Name === name);

const writableRequests = (group: TaskGroup | undefined): readonly (readonly [string, Request])[] =>
  Object.entries(group?.Volumes ?? {}).filter(([, { Type, ReadOnly }]) => Type === 'host' && !ReadOnly);

const sourceOf = ({ Source, PerAlloc }: Request, { Name }: Pick<Allocation, 'Name'>): string =>
  PerAlloc ? `${Source}${Name.slice(Name.lastIndexOf('['))}` : Source;

/** The names of the host volumes that an allocation may write to. */
export const writtenSources = (allocation: Allocation): readonly string[] =>
  writableRequests(groupOf(allocation)).map(([, request]) => sourceOf(request, allocation));

/** The names of the host volumes that one task of an allocation mounts for writing. */
export const mountedSources = (allocation: Allocation, task: Task | undefined): readonly string[] =>
  writableRequests(groupOf(allocation))
    .filter(([label]) => task?.VolumeMounts?.some(({ Volume, ReadOnly }) => Volume === label && !ReadOnly))
    .map(([, request]) => sourceOf(request, allocation));

/** The names of the host volumes that a job may write to, by their places in the job, such as `db/data[0]`. */
export const sourcesOfJob = ({ TaskGroups }: Job): ReadonlyMap<string, string> =>
  new Map(
    (TaskGroups ?? []).flatMap((group) =>
      writableRequests(group).flatMap(([label, request]) =>
        Array.from({ length: request.PerAlloc ? Math.max(1, group.Count ?? 1) : 1 }, (_, index) => {
          const Name = `${group.Name}/${label}[${index}]`;
          return [Name, sourceOf(request, { Name })] as const;
        }),
      ),
    ),
  );

/** Finds the task that loads a dump before the others start. */
export const findLoader = (tasks: readonly Task[]): Task | undefined =>
  tasks.find(({ Name, Lifecycle }) => Name === LOAD_TASK && Lifecycle?.Hook === 'prestart' && !Lifecycle.Sidecar);
