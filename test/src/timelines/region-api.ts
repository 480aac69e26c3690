import {
  fillJob,
  JOB_WIRE,
  readJobDocument,
  SCHEDULER_CONFIGURATION_WIRE,
  type Job,
  type JobKey,
} from '@steppe/domain';
import { DEFAULT_SCHEDULER_CONFIGURATION, DEPLOYMENT_WIRE, encodeAllocation } from '@steppe/domain/internal';
import { Deployments, JobRegistry, readJob } from '@steppe/region';
import {
  AllocationStops,
  allocationsOfJob,
  JobDispatches,
  PeriodicJobs,
  jobSummary,
  jobVersions,
  SchedulerSettings,
} from '@steppe/region/internal';
import type { RegionFixture } from '@steppe/region/testing';
import { DEPLOYMENTS, jobKey } from '@steppe/state/internal';
import { SteppeError } from '@steppe/values';
import type { JobReads } from './visible-state.js';
import { stringOrEmpty } from './write-kinds.js';

type Row = Readonly<Record<string, unknown>>;

interface Request {
  /** Parts of the path that the route leaves open. */
  readonly parts: readonly string[];
  readonly query: URLSearchParams;
  readonly body: Row;
}

/** The defaults of an agent. */
export const SETTINGS = {
  region: 'global',
  defaultPriority: 50,
  maxPriority: 100,
  maxCount: 50_000,
  maxSourceBytes: 1_000_000,
  trackedVersions: 6,
};

/** Answers the requests of the recordings with the services of a region, as the HTTP API does. */
export class RegionApi {
  readonly #region: RegionFixture;
  readonly #jobs: JobRegistry;
  readonly #deployments: Deployments;
  readonly #dispatches: JobDispatches;
  readonly #launches: PeriodicJobs;
  readonly #stops: AllocationStops;
  readonly #settings: SchedulerSettings;

  constructor(region: RegionFixture) {
    this.#region = region;
    this.#jobs = new JobRegistry(SETTINGS, region);
    this.#deployments = new Deployments(SETTINGS, region);
    this.#dispatches = new JobDispatches(SETTINGS, region);
    this.#launches = new PeriodicJobs(SETTINGS, region);
    this.#stops = new AllocationStops(region);
    this.#settings = new SchedulerSettings({ initial: DEFAULT_SCHEDULER_CONFIGURATION }, region);
  }

  /** Rejects with what the service throws. */
  async request(method: string, url: string, body: unknown): Promise<unknown> {
    const { pathname, searchParams: query } = new URL(url, 'http://region');
    const kind = method === 'POST' ? 'PUT' : method;
    if (pathname.endsWith('/plan')) return undefined;
    for (const [route, handle] of this.#routes) {
      const [verb, path = ''] = route.split(' ');
      const match = new RegExp(`^${path.replaceAll('*', '([^/]+)')}$`).exec(pathname);
      if (verb === kind && match !== null) return handle({ parts: match.slice(1), query, body: (body ?? {}) as Row });
    }
    throw new Error(`no route for ${method} ${url}`);
  }

  /** What the API shows about a job. */
  read(id: string): JobReads {
    const snapshot = this.#region.state.snapshot();
    const key = keyOf(id);
    const job = readJob(snapshot, key);
    if (job === undefined) throw new Error(`there is no job ${id}`);
    return {
      job: JOB_WIRE.encode(job),
      versions: jobVersions(snapshot, key).map((version) => JOB_WIRE.encode(version) as Row),
      deployments: [...snapshot.find(DEPLOYMENTS, 'job', jobKey(key))].map((row) => DEPLOYMENT_WIRE.encode(row) as Row),
      allocations: [...allocationsOfJob(snapshot, key)].map((row) => encodeAllocation(row) as Row),
      summary: jobSummary(snapshot, job, snapshot.index),
    };
  }

  readonly #routes: readonly (readonly [string, (request: Request) => Promise<unknown>])[] = [
    ['PUT /v1/jobs', ({ body }) => this.#register(body)],
    [
      'DELETE /v1/job/*',
      ({ parts: [id], query }) =>
        this.#jobs.deregister(keyOf(id), {
          purge: query.get('purge') === 'true',
          evalPriority: 0,
          noShutdownDelay: false,
        }),
    ],
    [
      'PUT /v1/job/*/evaluate',
      ({ parts: [id], body }) =>
        this.#jobs.evaluate(keyOf(id), { forceReschedule: (body['EvalOptions'] as Row)['ForceReschedule'] === true }),
    ],
    [
      'PUT /v1/job/*/revert',
      ({ parts: [id], body }) =>
        this.#jobs.revert(keyOf(id), {
          version: Number(body['JobVersion']),
          enforcePriorVersion: body['EnforcePriorVersion'] as number | undefined,
          isManagement: true,
        }),
    ],
    [
      'PUT /v1/job/*/stable',
      ({ parts: [id], body }) =>
        this.#jobs.setStable(keyOf(id), { version: Number(body['JobVersion']), isStable: body['Stable'] === true }),
    ],
    [
      'PUT /v1/job/*/versions/*/tag',
      ({ parts: [id, name = ''], body }) =>
        this.#jobs.tagVersion(keyOf(id), {
          name,
          description: stringOrEmpty(body['Description']),
          version: Number(body['Version']),
        }),
    ],
    ['DELETE /v1/job/*/versions/*/tag', ({ parts: [id, name = ''] }) => this.#jobs.untagVersion(keyOf(id), name)],
    ['PUT /v1/job/*/dispatch', (request) => this.#dispatch(request)],
    ['PUT /v1/job/*/periodic/force', ({ parts: [id] }) => this.#launches.force(keyOf(id))],
    ['PUT /v1/job/*/scale', ({ parts: [id], body }) => this.#scale(keyOf(id), body)],
    [
      'PUT /v1/allocation/*/stop',
      ({ parts: [id = ''] }) => this.#stops.stop(id, { noShutdownDelay: false, reschedule: false }),
    ],
    [
      'PUT /v1/operator/scheduler/configuration',
      ({ body }) => this.#settings.set(SCHEDULER_CONFIGURATION_WIRE.decode(body, 'Request'), undefined),
    ],
    ['PUT /v1/node/*/drain', ({ parts: [id = ''], body }) => this.#drain(id, body['DrainSpec'] as Row)],
    [
      'PUT /v1/deployment/promote/*',
      ({ parts: [id = ''], body }) =>
        this.#deployments.promote(id, { groups: body['All'] === true ? 'all' : (body['Groups'] as readonly string[]) }),
    ],
    ['PUT /v1/deployment/pause/*', ({ parts: [id = ''], body }) => this.#deployments.pause(id, body['Pause'] === true)],
    ['PUT /v1/deployment/fail/*', ({ parts: [id = ''] }) => this.#deployments.fail(id)],
    [
      'PUT /v1/deployment/allocation-health/*',
      ({ parts: [id = ''], body }) =>
        this.#deployments.setHealth(id, {
          healthy: (body['HealthyAllocationIDs'] ?? []) as readonly string[],
          unhealthy: (body['UnhealthyAllocationIDs'] ?? []) as readonly string[],
        }),
    ],
  ];

  #register(body: Row): Promise<unknown> {
    const job: Job = JOB_WIRE.decode(fillJob(readJobDocument(body['Job'])), 'Job');
    return this.#jobs.register(job, {
      enforceIndex: undefined,
      evalPriority: 0,
      isManagement: true,
      preserveCounts: body['PreserveCounts'] === true,
      preserveResources: false,
    });
  }

  #dispatch({ parts: [id], query, body }: Request): Promise<unknown> {
    const request = {
      payload: stringOrEmpty(body['Payload']),
      meta: (body['Meta'] ?? {}) as Readonly<Record<string, string>>,
      idPrefix: stringOrEmpty(body['IdPrefixTemplate']),
      priority: Number(body['Priority'] ?? 0),
      idempotencyToken: query.get('idempotency_token') ?? '',
    };
    return this.#dispatches.dispatch(keyOf(id), request, { isManagement: true });
  }

  #scale(key: JobKey, body: Row): Promise<unknown> {
    // The HTTP API refuses these before it asks the region.
    if (body['Count'] !== undefined && (body['Error'] === true || Number(body['Count']) < 0)) {
      throw new SteppeError({ code: 'JOB_REQUEST_INVALID' }, 'the count is not allowed');
    }
    return this.#jobs.scale(key, {
      group: String((body['Target'] as Row | undefined)?.['Group']),
      count: body['Count'] as number | undefined,
      event: { error: body['Error'] === true, message: stringOrEmpty(body['Message']), meta: {} },
      enforceIndex: undefined,
      isManagement: true,
    });
  }

  #drain(id: string, spec: Row): Promise<unknown> {
    const drain = {
      deadlineMs: Number(spec['Deadline']) / 1_000_000,
      ignoreSystemJobs: spec['IgnoreSystemJobs'] === true,
    };
    return this.#region.availability.setDrain(id, { spec: drain, markEligible: false, meta: {} });
  }
}

const keyOf = (id = ''): JobKey => ({ namespace: 'default', id });
