import type { ClientRuntime, TaskRestart, TaskSignal } from '@steppe/client';
import { CHECK_RESULT_WIRE, flag, text, type CheckResult } from '@steppe/domain';
import { wireSchema } from '@steppe/domain/internal';
import { defineRoute, json, jsonBody, type HttpRouteContribution, type PathParameters, type Query } from '@steppe/http';
import { checkedLater, decodedBody } from '@steppe/http/internal';
import { FLAG, INTEGER, mapOf, objectOf, TEXT, writtenSparsely } from '@steppe/http/schema';
import { agentError } from '../errors.js';
import { ALLOCATION_USAGE, encodeAllocationUsage } from '../schemas/allocation-usage.js';
import { ALLOCATION_NODE, allocationPermission, allocationTarget, READ_JOB } from './allocation-target.js';
import { requireAllocation } from './require-allocation.js';

const LIFECYCLE = allocationPermission('alloc-lifecycle');
const COLLECT = allocationPermission('submit-job', 'gc-allocation');

const RESTART_BODY = decodedBody(
  objectOf({}, { AllTasks: FLAG, TaskName: { ...TEXT, description: 'Default: all running tasks.' } }),
  decodeRestart,
  { isOptional: true },
);
const SIGNAL_BODY = decodedBody(
  objectOf({ Signal: TEXT }, { Task: { ...TEXT, description: 'Default: all running tasks.' } }),
  decodeSignal,
);

const RESTART_WIRE = wireSchema({ task: text('TaskName'), allTasks: flag('AllTasks') });

const SIGNAL_WIRE = wireSchema({ task: text('Task'), signal: text('Signal') });

/** `/v1/client/allocation/:id/*`: usage and control of an allocation's tasks. Handled by the node of the allocation. */
export class ClientAllocationRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(client: () => ClientRuntime) {
    const common = {
      cors: true,
      commonParameters: true,
      parameters: (_: Query, path: PathParameters) => allocationTarget(path),
      answeredBy: ALLOCATION_NODE,
    } as const;
    this.routes = [
      defineRoute({
        ...common,
        path: '/v1/client/allocation/:id/stats',
        methods: ['GET'],
        summary: 'Read the resource usage of the tasks of an allocation.',
        describes: {
          query: { task: { ...TEXT, description: 'Returns only the usage of this task.' } },
          reply: ALLOCATION_USAGE,
        },
        acl: checkedLater(READ_JOB),
        parameters: (query, path) => ({ ...allocationTarget(path), task: query.get('task') }),
        handle: async (request) => {
          const { task } = request.parameters;
          const { id } = await requireAllocation(client(), request, READ_JOB);
          const { atMs, tasks: all } = await client().usage(id);
          const loads = Object.entries(all).filter(([name]) => task === '' || name === task);
          return json(encodeAllocationUsage({ atMs, loads }));
        },
      }),
      ...['/v1/client/allocation/:id/checks', '/v1/allocation/:id/checks'].map((path) =>
        defineRoute({
          ...common,
          path,
          cors: path.startsWith('/v1/client/'),
          methods: ['GET'],
          // Results include the output of the checks.
          confidential: true,
          summary: 'Show the latest results of the health checks of an allocation, by id.',
          describes: { reply: mapOf(writtenSparsely(CHECK_RESULT_WIRE)) },
          acl: checkedLater(READ_JOB),
          handle: async (request) => {
            const { id } = await requireAllocation(client(), request, READ_JOB);
            const results = client().checks(id);
            return json(Object.fromEntries(results.map((result) => [result.id, encodeCheck(result)])));
          },
        }),
      ),
      defineRoute({
        ...common,
        path: '/v1/client/allocation/:id/gc',
        // Nomad's clients use GET.
        methods: ['GET', 'PUT', 'POST'],
        mutates: true,
        summary: 'Remove the data of a terminal allocation from its node.',
        describes: { reply: objectOf({}) },
        acl: checkedLater(COLLECT),
        handle: async (request) => {
          const { id } = await requireAllocation(client(), request, COLLECT);
          await client().collect(id);
          // Nomad's clients require a body.
          return json({});
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/client/allocation/:id/restart',
        methods: ['PUT', 'POST'],
        summary: 'Restart tasks of an allocation.',
        body: RESTART_BODY,
        describes: { reply: WRITTEN },
        acl: checkedLater(LIFECYCLE),
        handle: async (request) => {
          const { id } = await requireAllocation(client(), request, LIFECYCLE);
          await client().restart(id, await RESTART_BODY.read(request));
          return json(NOTHING_WRITTEN);
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/client/allocation/:id/signal',
        methods: ['PUT', 'POST'],
        summary: 'Send a signal to tasks of an allocation.',
        body: SIGNAL_BODY,
        describes: { reply: WRITTEN },
        acl: checkedLater(LIFECYCLE),
        handle: async (request) => {
          const { id } = await requireAllocation(client(), request, LIFECYCLE);
          await client().signal(id, await SIGNAL_BODY.read(request));
          return json(NOTHING_WRITTEN);
        },
      }),
    ];
  }
}

/** The write result that clients expect, with index 0 because the region's state has not changed. */
const NOTHING_WRITTEN = { Index: 0 };
const WRITTEN = objectOf({ Index: INTEGER });

/** A check without a task or an HTTP status leaves these out. */
const encodeCheck = (result: CheckResult): object =>
  Object.fromEntries(
    Object.entries(CHECK_RESULT_WIRE.encode(result)).filter(([, value]) => value !== '' && value !== 0),
  );

/**
 * Decodes the body of `/v1/client/allocation/:id/restart`; an empty one restarts every running task.
 * @throws BODY_INVALID, FIELD_INVALID, ALLOC_RESTART_CONFLICT
 */
function decodeRestart(body: Buffer): TaskRestart {
  if (body.length === 0) return RESTART_WIRE.empty;
  const restart = RESTART_WIRE.decode(jsonBody(body), 'Request');
  if (restart.allTasks && restart.task !== '') throw agentError('ALLOC_RESTART_CONFLICT', restart.task);
  return restart;
}

/**
 * Decodes the body of `/v1/client/allocation/:id/signal`.
 * @throws BODY_EMPTY, BODY_INVALID, FIELD_INVALID, ALLOC_SIGNAL_MISSING
 */
function decodeSignal(body: Buffer): TaskSignal {
  const request = SIGNAL_WIRE.decode(jsonBody(body), 'Request');
  if (request.signal === '') throw agentError('ALLOC_SIGNAL_MISSING');
  return request;
}
