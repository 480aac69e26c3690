import type { ClientRuntime, ContainerReadings, TaskLoad } from '@steppe/client';
import type { CheckResult } from '@steppe/domain';
import { CHECK_RESULT_WIRE } from '@steppe/domain';
import type { HttpRouteContribution, PathParameters, Query } from '@steppe/http';
import { defineRoute, json } from '@steppe/http';
import { checkedLater } from '@steppe/http/internal';
import { INTEGER, mapOf, objectOf, TEXT, writtenSparsely } from '@steppe/http/schema';
import { ALLOCATION_USAGE } from '../schemas/allocation-usage.js';
import { RESTART_BODY, SIGNAL_BODY } from './allocation-requests.js';
import { ALLOCATION_NODE, allocationPermission, allocationTarget, READ_JOB } from './allocation-target.js';
import { requireAllocation } from './require-allocation.js';

const LIFECYCLE = allocationPermission('alloc-lifecycle');
const COLLECT = allocationPermission('submit-job', 'gc-allocation');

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
          const timestamp = atMs * 1_000_000;
          const tasks = loads.map(([name, load]) => [name, encodeTask(load, timestamp)] as const);
          return json({
            ResourceUsage: encodeUsage(sum(loads.map(([, load]) => load))),
            Tasks: Object.fromEntries(tasks),
            Timestamp: timestamp,
          });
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

type Usage = Pick<TaskLoad, 'memoryBytes' | 'userMs' | 'systemMs' | 'cpuPercent' | 'cpuTicks'>;

const encodeTask = (usage: TaskLoad, timestamp: number) => ({
  Pids: Object.fromEntries(usage.pids.map((pid) => [`${pid}`, null])),
  ResourceUsage: encodeUsage(usage),
  Timestamp: timestamp,
});

const encodeUsage = ({
  memoryBytes,
  userMs,
  systemMs,
  cpuPercent,
  cpuTicks,
  container,
}: Usage & Pick<TaskLoad, 'container'>) => ({
  CpuStats: {
    Measured:
      container === undefined ? ['System Mode', 'User Mode'] : ['Throttled Periods', 'Throttled Time', 'Percent'],
    Percent: cpuPercent,
    SystemMode: systemMs,
    ThrottledPeriods: container?.throttledPeriods ?? 0,
    ThrottledTime: container?.throttledTimeNs ?? 0,
    TotalTicks: cpuTicks,
    UserMode: userMs,
  },
  DeviceStats: [],
  MemoryStats: {
    Cache: container?.cacheBytes ?? 0,
    KernelMaxUsage: 0,
    KernelUsage: 0,
    ...(container?.mappedFileBytes === undefined ? {} : { MappedFile: container.mappedFileBytes }),
    MaxUsage: container?.maxUsageBytes ?? 0,
    Measured: container === undefined ? ['RSS'] : measuredMemory(container),
    RSS: container === undefined ? memoryBytes : (container.rssBytes ?? 0),
    Swap: container?.swapBytes ?? 0,
    Usage: container?.usageBytes ?? memoryBytes,
  },
});

const measuredMemory = ({ rssBytes, cacheBytes, swapBytes, maxUsageBytes }: ContainerReadings): readonly string[] => [
  ...(rssBytes === undefined ? [] : ['RSS']),
  ...(cacheBytes === undefined ? [] : ['Cache']),
  ...(swapBytes === undefined ? [] : ['Swap']),
  'Usage',
  ...(maxUsageBytes === undefined ? [] : ['Max Usage']),
];

const sum = (all: readonly TaskLoad[]): Usage => ({
  memoryBytes: total(all, 'memoryBytes'),
  userMs: total(all, 'userMs'),
  systemMs: total(all, 'systemMs'),
  cpuPercent: total(all, 'cpuPercent'),
  cpuTicks: total(all, 'cpuTicks'),
});

const total = (all: readonly TaskLoad[], field: keyof Usage): number =>
  all.reduce((sumSoFar, load) => sumSoFar + load[field], 0);

/** A check without a task or an HTTP status leaves these out. */
const encodeCheck = (result: CheckResult): object =>
  Object.fromEntries(
    Object.entries(CHECK_RESULT_WIRE.encode(result)).filter(([, value]) => value !== '' && value !== 0),
  );
