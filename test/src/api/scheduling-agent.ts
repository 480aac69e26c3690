import type { Layer } from '@steppe/config';
import type { Allocation, Evaluation, Node } from '@steppe/domain';
import { ALLOCATION_WIRE, EVALUATION_WIRE } from '@steppe/domain/internal';
import { EVALUATIONS, JOB_VERSIONS, JOBS, type StateStore, type Unindexed } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { groupSpec, jobSpec, taskSpec } from '@steppe/testing';
import { startServerAgent, type TestAgent, type TestAgentOptions } from '../kit/test-agent.js';

export interface SchedulingAgent extends TestAgent {
  /** The state of the region, for writing the results of schedulers and nodes. */
  readonly state: StateStore;
  put(path: string, body?: unknown, token?: string): Promise<Awaited<ReturnType<TestAgent['request']>>>;
  /** Returns the response to a read that must succeed. */
  get<T>(path: string, token?: string): Promise<T>;
  /** Increases with every write about jobs, but not with writes that servers make on their own. */
  jobsIndex(): number;
  placeAllocation(changes: Partial<Allocation>): Promise<Allocation>;
  placeEvaluation(changes: Partial<Evaluation>): Promise<Evaluation>;
}

/** Without workers, evaluations stay as they were written. */
const NO_WORKERS: Layer = { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 0 } };

/** Starts a server that schedules nothing; the tests write the results of schedulers and nodes into its state. */
export async function startSchedulingAgent(options: TestAgentOptions = {}): Promise<SchedulingAgent> {
  const agent = await startServerAgent({ settings: NO_WORKERS, ...options });
  const store = agent.stateStore();
  const withToken = (token: string | undefined) => (token === undefined ? {} : { token });
  return {
    ...agent,
    state: store,
    put: (path, body, token) =>
      agent.request(path, {
        method: 'PUT',
        ...withToken(token),
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      }),
    get: async <T>(path: string, token?: string): Promise<T> => {
      const reply = await agent.request(path, withToken(token));
      if (reply.status !== 200) throw new Error(`${path}: ${reply.status} ${reply.text}`);
      return reply.json();
    },
    jobsIndex: () => {
      const snapshot = store.snapshot();
      return Math.max(...[JOBS, JOB_VERSIONS, EVALUATIONS, ALLOCATIONS].map((table) => snapshot.tableIndex(table)));
    },
    placeAllocation: async (changes) => {
      const row = {
        ...ALLOCATION_WIRE.empty,
        namespace: 'default',
        evalId: uuidOf(999),
        name: 'web.front[0]',
        taskGroup: 'front',
        nodeId: uuidOf(998),
        desiredStatus: 'run',
        clientStatus: 'pending',
        jobModifyIndex: 0,
        ...changes,
      };
      await store.transact((tx) => tx.put(ALLOCATIONS, row));
      return store.snapshot().get(ALLOCATIONS, row.id) as Allocation;
    },
    placeEvaluation: async (changes) => {
      const row = {
        ...EVALUATION_WIRE.empty,
        namespace: 'default',
        type: 'service',
        priority: 50,
        triggeredBy: 'job-register',
        ...changes,
      };
      await store.transact((tx) => tx.put(EVALUATIONS, row));
      return store.snapshot().get(EVALUATIONS, row.id) as Evaluation;
    },
  };
}

export const SAMPLE_TASK = taskSpec({ Config: { command: 'sleep' } });
export const SAMPLE_GROUP = groupSpec({ Count: 2 }, SAMPLE_TASK);

/** A valid job with two instances. */
export const sampleJob = (id: string, job: object = {}) => jobSpec(id, { job, group: SAMPLE_GROUP });

/** A UUID that ends with a number. */
export const uuidOf = (n: number): string => `00000000-0000-4000-8000-${`${n}`.padStart(12, '0')}`;

/** A node that is ready for work. */
export const nodeOf = (id: string, changes: Partial<Node> = {}): Unindexed<Node> => ({
  id,
  datacenter: 'dc1',
  name: `node-${id.slice(-2)}`,
  nodeClass: '',
  nodePool: 'default',
  httpAddress: '127.0.0.1:4646',
  tlsEnabled: false,
  attributes: { 'kernel.name': 'linux', 'nomad.version': '2.0.6', 'driver.raw_exec': '1' },
  meta: {},
  drivers: {
    raw_exec: { attributes: {}, detected: true, healthy: true, healthDescription: 'Healthy', updateTimeMs: 0 },
  },
  resources: {
    cpuShares: 4_000,
    totalCores: 4,
    memoryMb: 8_192,
    diskMb: 10_000,
    networks: [{ device: 'eth0', ip: '10.0.0.1', cidr: '10.0.0.1/32', mbits: 1_000 }],
    minDynamicPort: 20_000,
    maxDynamicPort: 32_000,
  },
  reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
  status: 'ready',
  statusDescription: '',
  statusUpdatedAt: 0,
  schedulingEligibility: 'eligible',
  computedClass: 'v1:test',
  events: [],
  ...changes,
});
