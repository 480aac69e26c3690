import type { ClientRuntime } from '@steppe/client';
import { defineRoute, type HttpRouteContribution, type Query } from '@steppe/http';
import { checkedLater } from '@steppe/http/internal';
import { INTEGER, oneOf, TEXT } from '@steppe/http/schema';
import type { Clock } from '@steppe/runtime';
import { TASK_PROFILE_FORMATS, TASK_PROFILE_KINDS } from '../../task-profiles/conversion.js';
import type { TaskProfiler } from '../../task-profiles/task-profiler.js';
import { agentError } from '../errors.js';
import { profileReply } from '../profile-reply.js';
import { ALLOCATION_NODE, allocationPermission, allocationTarget } from './allocation-target.js';
import { requireAllocation } from './require-allocation.js';

interface TaskProfileRoutesDeps {
  readonly client: () => ClientRuntime;
  readonly clock: Clock;
  /** `profiling.max_duration`. */
  readonly maxSeconds: number;
}

const PROFILE = allocationPermission('alloc-profile');
const DEFAULT_SECONDS = 5;
const MAX_SECONDS = 600;

/** `/v1/client/allocation/:id/profile`: CPU and heap profiles of running tasks. */
export class TaskProfileRoutes implements HttpRouteContribution {
  readonly routes;
  #profiler: TaskProfiler | undefined;

  constructor({ client, clock, maxSeconds }: TaskProfileRoutesDeps) {
    this.routes = [
      defineRoute({
        path: '/v1/client/allocation/:id/profile',
        methods: ['GET'],
        // A capture slows the task down.
        mutates: true,
        summary: 'Take a CPU or heap profile of a task of the node driver.',
        describes: {
          query: {
            task: { ...TEXT, isRequired: true },
            kind: { ...oneOf(...TASK_PROFILE_KINDS), description: 'Default: `cpu`.' },
            seconds: { ...INTEGER, description: `Duration, from 1 to ${MAX_SECONDS}. Default: ${DEFAULT_SECONDS}.` },
            format: { ...oneOf(...TASK_PROFILE_FORMATS), description: 'File format. Default: `pprof`.' },
          },
          reply: [{ media: 'application/octet-stream' }, { media: 'text/plain' }, { media: 'text/html' }],
        },
        commonParameters: true,
        cors: true,
        acl: checkedLater(PROFILE),
        parameters: (query, path) => ({
          ...allocationTarget(path),
          task: query.get('task'),
          kind: choiceOf(query, 'kind', TASK_PROFILE_KINDS),
          format: choiceOf(query, 'format', TASK_PROFILE_FORMATS),
          seconds: secondsOf(query),
        }),
        answeredBy: ALLOCATION_NODE,
        handle: async (request) => {
          const { parameters, signal } = request;
          const allocation = await requireAllocation(client(), request, PROFILE);
          if (parameters.task === '') throw agentError('ALLOC_TASK_MISSING');
          if (parameters.seconds > maxSeconds) {
            const expected = `at most ${maxSeconds} on this node (profiling.max_duration)`;
            throw agentError('TASK_PROFILE_INVALID', 'seconds', expected, `${parameters.seconds}`);
          }
          const loaded = await import('../../task-profiles/task-profiler.js');
          this.#profiler ??= new loaded.TaskProfiler(clock);
          const task = client().task(allocation.id, parameters.task);
          return profileReply(await this.#profiler.capture(allocation, task, { ...parameters, signal }));
        },
      }),
    ];
  }
}

/** The first choice is the default. */
function choiceOf<T extends string>(query: Query, name: string, choices: readonly T[]): T {
  const text = query.get(name);
  const choice = choices.find((each) => text === '' || each === text);
  if (choice === undefined) throw agentError('TASK_PROFILE_INVALID', name, `one of ${choices.join(', ')}`, text);
  return choice;
}

function secondsOf(query: Query): number {
  const text = query.get('seconds');
  const seconds = Number(text || DEFAULT_SECONDS);
  if (Number.isInteger(seconds) && seconds >= 1 && seconds <= MAX_SECONDS) return seconds;
  throw agentError('TASK_PROFILE_INVALID', 'seconds', `an integer from 1 to ${MAX_SECONDS}`, text);
}
