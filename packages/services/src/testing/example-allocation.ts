import type { AllocHookContext, TaskHookContext, RunningCommand, RunningTask } from '@steppe/client';
import {
  canonicalJob,
  parseJobHcl,
  type Allocation,
  type Job,
  type NodeRegistration,
  type TaskState,
} from '@steppe/domain';
import { ALLOCATION_WIRE } from '@steppe/domain/internal';
import { spawn } from 'node:child_process';
import { once } from 'node:events';

const HOST = '10.0.0.5';

export interface ExampleAllocation extends AllocHookContext {
  /** Uses another job file. */
  update(file: string): void;
  /** The events of its tasks and restarts. */
  readonly events: string[];
}

const read = (file: string): Job => canonicalJob(parseJobHcl(file), { priority: 50, region: 'global' });

/** The allocation of a job with one group. @param ports - by label */
export function exampleAllocation(
  id: string,
  file: string,
  ports: Readonly<Record<string, number>>,
): ExampleAllocation {
  let job = read(file);
  const events: string[] = [];
  const groupOf = () => {
    const [group] = job.taskGroups;
    if (group === undefined) throw new Error('the job has no group');
    return group;
  };
  const variables: Readonly<Record<string, string>> = {
    NOMAD_ALLOC_INDEX: '0',
    NOMAD_GROUP_NAME: groupOf().name,
    ...Object.fromEntries(Object.entries(ports).map(([label, port]) => [`NOMAD_PORT_${label}`, `${port}`])),
  };
  const replace = (text: string, more: Readonly<Record<string, string>> = {}): string =>
    text.replace(/\$\{([^}]+)\}/g, (reference, name: string) => more[name] ?? variables[name] ?? reference);
  const tasks = (): readonly TaskHookContext[] =>
    groupOf().tasks.map((task) => {
      const example: Partial<TaskHookContext> = {
        name: task.name,
        task: () => groupOf().tasks.find(({ name }) => name === task.name) ?? task,
        state: () => ({ state: 'running', failed: false, startedAtMs: 1 }) as TaskState,
        interpolate: (text) => replace(text, { NOMAD_TASK_NAME: task.name }),
        running: () => ({ execute }) as Partial<RunningTask> as RunningTask,
        execute,
        note: ({ displayMessage }) => void events.push(displayMessage),
        restartUnhealthy: ({ displayMessage }) => void events.push(displayMessage),
      };
      return example as TaskHookContext;
    });
  const allocation: Allocation = {
    ...ALLOCATION_WIRE.empty,
    jobModifyIndex: 0,
    id,
    allocatedResources: {
      tasks: {},
      shared: {
        diskMb: 0,
        networks: [],
        ports: Object.entries(ports).map(([label, value]) => ({ label, value, to: 0, hostIp: HOST })),
      },
    },
  };
  const example: Partial<ExampleAllocation> = {
    id,
    events,
    isRestored: false,
    update: (changed) => void (job = read(changed)),
    current: () => ({
      allocation,
      job,
      group: groupOf(),
      node: { attributes: {} } as Partial<NodeRegistration> as NodeRegistration,
    }),
    network: () => undefined,
    remember: async () => undefined,
    tasks,
    interpolate: (text) => replace(text),
    restartUnhealthy: ({ displayMessage }) => void events.push(displayMessage),
  };
  return example as ExampleAllocation;
}

/** Runs a command on the machine. */
async function execute({ command }: Parameters<TaskHookContext['execute']>[0]): Promise<RunningCommand> {
  const [program = '', ...args] = command;
  const child = spawn(program, args);
  const exit = once(child, 'close') as Promise<[code: number]>;
  return {
    stdin: child.stdin,
    stdout: child.stdout,
    stderr: child.stderr,
    exitCode: exit.then(([code]) => code),
    resize: async () => undefined,
    kill: async () => void child.kill(),
  };
}
