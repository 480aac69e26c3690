import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { runJob, shellTask } from './running-job.js';

type Wire = Readonly<Record<string, unknown>>;

let agent: TestAgent;
let allocId: string;
beforeAll(async () => {
  const hostVolume = [{ name: 'data', settings: { path: '/usr', readOnly: true } }];
  agent = await startDevAgent({ settings: { client: { hostVolume } }, modules: [realTasksModule] });
  allocId = (await runJob(agent, 'web', [shellTask('main', 'sleep 1000')])).ID;
});
afterAll(() => agent.stop());

const get = async <T = Wire>(path: string): Promise<T> => (await agent.request(path)).json();

interface NodeWire extends Wire {
  readonly ID: string;
  readonly Address: string;
}
const fetchNode = async (): Promise<NodeWire> => (await get<readonly NodeWire[]>('/v1/nodes'))[0] as NodeWire;

test('an evaluation says what it has changed', async () => {
  const [evaluation] = await get<readonly Wire[]>('/v1/job/web/evaluations');
  expect(evaluation).toMatchObject({
    PlanAnnotations: { DesiredTGUpdates: { g: { Place: 1, Stop: 0, Canary: 0 } }, PreemptedAllocs: null },
  });
});

test('an allocation has all fields of resources, task states and task events', async () => {
  const allocation = await get(`/v1/allocation/${allocId}`);
  expect(allocation).toMatchObject({
    AllocatedResources: {
      Shared: { DiskMB: 101 },
      TaskLifecycles: { main: null },
      Tasks: { main: { Cpu: { CpuShares: 1, ReservedCores: null }, Devices: null, Networks: null } },
    },
    Metrics: { ClassFiltered: null, NodesFiltered: 0, QuotaExhausted: null, ResourcesExhausted: null, Scores: null },
    NetworkStatus: { Address: '', DNS: null, InterfaceName: '' },
    Resources: { CPU: 1, Cores: 0, Devices: null, MemoryMB: 10, MemoryMaxMB: 10 },
    SharedResources: { CPU: 0, DiskMB: 101 },
    TaskStates: { main: { FinishedAt: null, LastRestart: null, Paused: '', State: 'running' } },
  });
  const { TaskStates } = allocation as { readonly TaskStates: { readonly main: { readonly Events: readonly Wire[] } } };
  const [received, setup] = TaskStates.main.Events;
  expect(received).toEqual({
    Details: {},
    DiskLimit: 0,
    DisplayMessage: 'Task received by client',
    DownloadError: '',
    DriverError: '',
    DriverMessage: '',
    ExitCode: 0,
    FailedSibling: '',
    FailsTask: false,
    GenericSource: '',
    KillError: '',
    KillReason: '',
    KillTimeout: 0,
    Message: '',
    RestartReason: '',
    SetupError: '',
    Signal: 0,
    StartDelay: 0,
    TaskSignal: '',
    TaskSignalReason: '',
    Time: expect.any(Number),
    Type: 'Received',
    ValidationError: '',
    VaultError: '',
  });
  expect(setup).toMatchObject({ Details: { message: 'Building Task Directory' }, Message: 'Building Task Directory' });
});

test('a node shows its volumes, processors and networks, and the address where it can be reached', async () => {
  const { ID, Address, HostVolumes } = await fetchNode();
  expect(HostVolumes).toEqual({ data: { ID: '', Name: 'data', Path: '/usr', ReadOnly: true } });
  const node = await get<{ readonly HTTPAddr: string } & Wire>(`/v1/node/${ID}`);
  expect(node.HTTPAddr.startsWith(`${Address}:`)).toBe(true);
  expect(node).toMatchObject({
    Attributes: { 'unique.advertise.address': node.HTTPAddr, 'cpu.usablecompute': expect.any(String) },
    HostVolumes,
    NodeResources: {
      Cpu: { ReservableCpuCores: expect.any(Array), TotalCpuCores: expect.any(Number) },
      NodeNetworks: expect.arrayContaining([
        expect.objectContaining({
          Mode: 'host',
          Addresses: expect.arrayContaining([expect.objectContaining({ Alias: 'default' })]),
        }),
      ]),
      Processors: { Topology: { Cores: expect.arrayContaining([expect.objectContaining({ ID: 0, Grade: true })]) } },
    },
  });
});

test('changes to a node return the index', async () => {
  const { ID } = await fetchNode();
  for (const [operation, body] of [
    ['eligibility', { Eligibility: 'ineligible' }],
    ['drain', { DrainSpec: null, MarkEligible: true }],
  ] as const) {
    const reply = await agent.request(`/v1/node/${ID}/${operation}`, { method: 'PUT', body: JSON.stringify(body) });
    expect(reply.json()).toMatchObject({ Index: Number(reply.headers.get('x-nomad-index')) });
  }
});

test('node pools have a lifetime for the identities of their nodes', async () => {
  const pool = { Name: 'gpu', NodeIdentityTTL: 7_200_000_000_000 };
  expect((await agent.request('/v1/node/pools', { method: 'PUT', body: JSON.stringify(pool) })).status).toBe(200);
  expect(await get('/v1/node/pools')).toMatchObject([
    { Name: 'all', NodeIdentityTTL: 86_400_000_000_000, CreateIndex: 1 },
    { Name: 'default', NodeIdentityTTL: 86_400_000_000_000, CreateIndex: 1 },
    pool,
  ]);
});
