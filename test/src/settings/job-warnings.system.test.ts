import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { NODES } from '@steppe/state/internal';
import { nodeOf, startSchedulingAgent, uuidOf, type SchedulingAgent } from '../api/scheduling-agent.js';
import { finished, steppe } from '../kit/programs.js';
import { block, JobApi, jobFile, type Evaluation, type JobParts } from './job-api.js';
import { JOB_KEY_LIMITS, type KeyLimit } from './job-key-limits.js';
import { sampleJobFile, withJsonKey } from './job-samples.js';
import { expandJobKey } from './job-schema.js';
import { isJobKey, UNSUPPORTED_SETTINGS } from './table.js';

let agent: SchedulingAgent;
const api = new JobApi(() => agent.url);
beforeAll(async () => {
  const vault = [{ name: 'default', enabled: true }];
  agent = await startSchedulingAgent({
    settings: { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 1 }, vault },
  });
  const node = nodeOf(uuidOf(1));
  const plugins = ['bridge', 'firewall', 'host-local', 'loopback', 'portmap'].map((name) => [
    `plugins.cni.version.${name}`,
    '1.0.0',
  ]);
  const attributes = {
    ...node.attributes,
    'nomad.service_discovery': 'true',
    'vault.version': '2.0.1',
    ...Object.fromEntries(plugins),
  };
  const addresses = [{ family: 'ipv4', alias: 'default', address: '10.0.0.1', reservedPorts: '' } as const];
  const interfaces = ['host', 'bridge'].map((mode) => ({
    mode,
    device: 'eth0',
    macAddress: '',
    speedMbits: 1,
    addresses,
  }));
  const resources = { ...node.resources, cpuShares: 1e6, memoryMb: 1e6, diskMb: 1e6, interfaces };
  const hostVolumes = { a: { path: '/srv', readOnly: false } };
  await agent.state.transact((tx) => tx.put(NODES, { ...node, attributes, resources, hostVolumes }));
});
afterAll(() => agent.stop());

type Job = Readonly<Record<string, unknown>>;
type Reply = Pick<Evaluation, 'FailedTGAllocs'> & { readonly Error: string; readonly Warnings: string };

const validate = (Job: Job): Promise<Reply> => api.put('validate/job', { Job });

/** Matches the last part of a key, however a message spells it. */
function nameOf(entry: string): RegExp {
  const name = entry.replace(/\.\*$/, '').split('.').at(-1) ?? '';
  const words = name.replace('SpecType', 'specification_type').split(/_|(?<=[a-z])(?=[A-Z])/);
  return new RegExp(`(?:\\b|multi|_)${words.join('[_ ]?')}[sd]?(?:\\b|_)`, 'i');
}

/** Plans and registers a valid job, and checks its warning and its placement. */
async function expectOutcome(Job: Job, outcome: KeyLimit['outcome'], warning: RegExp | string) {
  const id = String(Job['ID']);
  const plan = await api.put<Reply>(`job/${id}/plan`, { Job });
  expect(plan.Warnings).toMatch(warning);
  expect((await api.put<Reply>('jobs', { Job })).Warnings).toMatch(warning);
  const evaluation = await api.register(Job);
  expect(await api.allocs(id)).toHaveLength(outcome === 'not placed' ? 0 : 1);
  if (outcome !== 'not placed') return;
  for (const failures of [plan.FailedTGAllocs, evaluation?.FailedTGAllocs]) {
    expect(JSON.stringify(failures)).toMatch(/"ConstraintFiltered":\{"([\w ]+ is not supported|missing devices)/);
  }
}

const ENTRIES = UNSUPPORTED_SETTINGS.flatMap(({ keys, outcome }) =>
  keys.filter(isJobKey).map((entry) => [entry, outcome] as const),
);

test('a job without unsupported keys gets no warning', async () => {
  const file = sampleJobFile('plain', 'job.group.count').replace(
    'driver = "raw_exec"',
    '$&\nconfig { command = "true" }',
  );
  expect(await validate(await api.parse(file))).toMatchObject({
    Error: '',
    Warnings: '',
  });
});

test.each(ENTRIES)('%s is %s, and named in the reply', async (entry, outcome) => {
  const name = nameOf(entry);
  let valid: Job | undefined;
  let lastError = '';
  for (const key of expandJobKey(entry)) {
    const Job = withJsonKey(await api.parse(sampleJobFile(api.newId(), key)), key);
    const { Error: error, Warnings } = await validate(Job);
    expect([key, outcome === 'refused' ? error : Warnings]).toEqual([key, expect.stringMatching(name)]);
    if (outcome === 'refused') await expect(api.register(Job)).rejects.toThrow(name);
    else if (error === '') valid ??= Job;
    lastError = error;
  }
  if (outcome === 'refused') return;
  // Most keys of a large block are valid only together with others.
  if (valid === undefined) throw new Error(`no sample of ${entry} is valid: ${lastError}`);
  await expectOutcome(valid, outcome, name);
});

test.each(JOB_KEY_LIMITS)('$use is $outcome', async ({ example, outcome, warning }) => {
  const Job = await api.parse(jobFile(api.newId(), example));
  expect(await validate(Job)).toMatchObject({ Error: '', Warnings: expect.stringContaining(warning) });
  await expectOutcome(Job, outcome, warning);
});

const meshed = (form: string) => ({
  group: block('network', 'mode = "bridge"') + block('service', 'name = "web"', 'port = "80"', block('connect', form)),
});

test.each([
  ['a sidecar', 'sidecar_service {}'],
  ['a transparent proxy', block('sidecar_service', block('proxy', 'transparent_proxy {}'))],
  ['a gateway', block('gateway', 'mesh {}')],
])('a group with %s of the service mesh is not placed', async (_, form) => {
  await expectOutcome(
    await api.parse(jobFile(api.newId(), meshed(form))),
    'not placed',
    'cannot be placed with: connect',
  );
});

test('job status says why a group is not placed', async () => {
  const id = await api.run(meshed('sidecar_service {}'), 'mesh');
  const { text } = await finished(steppe('job', 'status', `-address=${agent.url}`, id));
  expect(text).toMatch(/Placement Failure\nTask Group "g":\n.*connect is not supported/);
});

test.each(['system', 'sysbatch'])('job status says why the latest version of a %s job is not placed', async (type) => {
  const job = `type = "${type}"`;
  const id = api.newId();
  const statusWith = async (parts: JobParts): Promise<string> => {
    await api.run({ job, ...parts }, id);
    return (await finished(steppe('job', 'status', `-address=${agent.url}`, id))).text;
  };
  const reason = /Placement Failure\nTask Group "g":\n.*connect is not supported/;
  expect(await statusWith(meshed('sidecar_service {}'))).toMatch(reason);
  expect(await statusWith({})).not.toContain('Placement Failure');
  expect(await statusWith(meshed('sidecar_service {}'))).toMatch(reason);
});

test('unknown fields of a JSON job get a warning, but not those that the API returns', async () => {
  const id = await api.run({});
  const stored = await api.get<Job>(`job/${id}`);
  expect((await validate(stored)).Warnings).toBe('');
  const misspelled = { ...stored, Datacenter: 'dc2' };
  expect((await validate(misspelled)).Warnings).toContain('"Job.Datacenter"');
  await expectOutcome(misspelled, 'ignored', '"Job.Datacenter"');
});

test('the label of a block cannot be overridden by an argument', async () => {
  await expect(api.parse(jobFile('named', { group: 'name = "other"' }))).rejects.toThrow('Unsupported argument');
});
