import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { DEPLOYMENT_WIRE, type GroupDeployment } from '@steppe/domain/internal';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { jobSpec } from '@steppe/testing';
import { SAMPLE_GROUP, SAMPLE_TASK, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

const WRITER = 'namespace "*" { policy = "write" }';
const HOST = 'host_volume "private" { policy = "write" }';
const PLUGINS = 'plugin { policy = "read" }';
const submitter = (...more: readonly string[]): string =>
  `namespace "*" { capabilities = ${JSON.stringify(['submit-job', 'dispatch-job', ...more])} } ${HOST}`;
const TOKENS = {
  writer: WRITER,
  mounter: `${WRITER} ${HOST}`,
  csi: `${submitter('csi-mount-volume', 'csi-register-plugin')} ${PLUGINS}`,
  'no-mount': `${submitter('csi-register-plugin')} ${PLUGINS}`,
  'no-register': `${submitter('csi-mount-volume')} ${PLUGINS}`,
  'no-plugins': submitter('csi-mount-volume', 'csi-register-plugin'),
};
const MOUNTING = { Volumes: { data: { Type: 'host', Source: 'private' } } };
const WITH_CSI = {
  Volumes: {
    data: { Type: 'csi', Source: 'data', AccessMode: 'multi-node-multi-writer', AttachmentMode: 'file-system' },
  },
  Tasks: [{ ...SAMPLE_TASK, CSIPluginConfig: { ID: 'disks', Type: 'node' } }],
};
const HARMLESS = { Tasks: [{ Name: 'main', Driver: 'exec', Config: { command: 'true' } }] };
const GROUP: GroupDeployment = {
  autoRevert: true,
  autoPromote: false,
  progressDeadlineMs: 60_000,
  requireProgressByMs: 0,
  promoted: false,
  placedCanaries: [],
  desiredCanaries: 0,
  desiredTotal: 1,
  placedAllocs: 0,
  healthyAllocs: 0,
  unhealthyAllocs: 0,
};

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({ tokens: TOKENS });
});
afterAll(() => agent.stop());

/** A job `web` in a namespace of its own. */
class Stage {
  static #count = 0;
  readonly #number = (Stage.#count += 1);
  readonly namespace = `stage-${this.#number}`;

  mounting: object = MOUNTING;

  put(path: string, body: object, token = 'root') {
    return agent.put(`${path}?namespace=${this.namespace}`, body, token);
  }

  job(group: object, rest: object = {}): object {
    return { Job: jobSpec('web', { job: rest, group: { ...SAMPLE_GROUP, ...group } }) };
  }

  async register(...versions: readonly object[]): Promise<void> {
    await this.configure({});
    for (const version of versions) expect(await this.put('/v1/jobs', version)).toMatchObject({ status: 200 });
  }

  async configure(Capabilities: object): Promise<void> {
    await agent.put('/v1/namespace', { Name: this.namespace, Capabilities }, 'root');
  }

  mark(JobVersion: number, Stable: boolean, token = 'root') {
    return this.put('/v1/job/web/stable', { JobID: 'web', JobVersion, Stable }, token);
  }

  /** Starts the deployment of a harmless version that follows a stable one with the volume. @returns its id */
  async deploy(): Promise<string> {
    await this.register(this.job(MOUNTING), this.job(HARMLESS));
    await this.mark(0, true);
    const { namespace } = this;
    const job = await agent.get<{ CreateIndex: number; JobModifyIndex: number }>(
      `/v1/job/web?namespace=${namespace}`,
      'root',
    );
    const id = uuidOf(this.#number);
    const row = {
      id,
      namespace,
      jobId: 'web',
      jobVersion: 1,
      jobCreateIndex: job.CreateIndex,
      jobModifyIndex: job.JobModifyIndex,
      taskGroups: { front: GROUP },
    };
    await agent.state.transact((tx) => tx.put(DEPLOYMENTS, { ...DEPLOYMENT_WIRE.empty, ...row, status: 'running' }));
    return id;
  }
}

const PERIODIC = { Type: 'batch', Periodic: { Enabled: true, SpecType: 'cron', Spec: '0 0 29 2 *' } };
const PARAMETERIZED = { Type: 'batch', ParameterizedJob: {} };
const scaleTo = (Count: number): object => ({ Target: { Group: 'front' }, Count });

/** Each prepares a request that would store a job with a host volume and the driver `raw_exec`. */
const WRITES: Readonly<Record<string, (stage: Stage) => Promise<readonly [path: string, body: object]>>> = {
  register: (stage) => stage.register().then(() => ['/v1/jobs', stage.job(stage.mounting)]),
  'register without a change': (stage) =>
    stage.register(stage.job(stage.mounting)).then(() => ['/v1/jobs', stage.job(stage.mounting)]),
  revert: (stage) =>
    stage
      .register(stage.job(stage.mounting), stage.job(HARMLESS))
      .then(() => ['/v1/job/web/revert', { JobID: 'web', JobVersion: 0 }]),
  scale: (stage) => stage.register(stage.job(stage.mounting)).then(() => ['/v1/job/web/scale', scaleTo(3)]),
  dispatch: (stage) =>
    stage.register(stage.job(stage.mounting, PARAMETERIZED)).then(() => ['/v1/job/web/dispatch', {}]),
  'dispatch with a payload': (stage) =>
    stage.register(stage.job(stage.mounting, PARAMETERIZED)).then(() => ['/v1/job/web/dispatch/payload', {}]),
  'periodic force': (stage) =>
    stage.register(stage.job(stage.mounting, PERIODIC)).then(() => ['/v1/job/web/periodic/force', {}]),
};

describe.each(Object.entries(WRITES))('%s', (_, prepare) => {
  test('requires the right to the host volumes of the job', async () => {
    const stage = new Stage();
    const request = await prepare(stage);
    const index = agent.jobsIndex();
    expect((await stage.put(...request, 'writer')).status).toBe(403);
    expect(agent.jobsIndex()).toBe(index);
    expect((await stage.put(...request, 'mounter')).status).toBe(200);
  });

  test('requires the rights to the CSI volumes and plugins of the job', async () => {
    const stage = new Stage();
    stage.mounting = WITH_CSI;
    const request = await prepare(stage);
    for (const token of ['no-mount', 'no-register', 'no-plugins']) {
      expect((await stage.put(...request, token)).status).toBe(403);
    }
    expect((await stage.put(...request, 'csi')).status).toBe(200);
  });

  test('obeys the current rules of the namespace', async () => {
    const stage = new Stage();
    const request = await prepare(stage);
    await stage.configure({ DisabledTaskDrivers: ['raw_exec'] });
    expect((await stage.put(...request)).text).toContain('"raw_exec" is not allowed in namespace');
  });

  test('is rejected while registration is disabled', async () => {
    const stage = new Stage();
    const request = await prepare(stage);
    const reject = (RejectJobRegistration: boolean) =>
      agent.put('/v1/operator/scheduler/configuration', { RejectJobRegistration }, 'root');
    await reject(true);
    const reply = await stage.put(...request, 'mounter');
    await reject(false);
    expect(reply.text).toContain('disabled by the scheduler configuration');
  });
});

test('scaling in and stopping need no right to volumes', async () => {
  const stage = new Stage();
  await stage.register(stage.job(MOUNTING));
  expect((await stage.put('/v1/job/web/scale', scaleTo(1), 'writer')).status).toBe(200);
  await stage.configure({ DisabledTaskDrivers: ['raw_exec'] });
  const stop = await agent.request(`/v1/job/web?namespace=${stage.namespace}`, { method: 'DELETE', token: 'writer' });
  expect(stop.status).toBe(200);
});

test('choosing the target of an automatic revert requires the right to its volumes', async () => {
  const stage = new Stage();
  await stage.register(stage.job(MOUNTING), stage.job(HARMLESS));
  expect((await stage.mark(0, true, 'writer')).status).toBe(403);
  expect((await stage.mark(0, true, 'mounter')).status).toBe(200);
  expect((await stage.mark(1, true, 'writer')).status).toBe(200);
  expect((await stage.mark(1, false, 'writer')).status).toBe(403);
  expect((await stage.mark(0, false, 'writer')).status).toBe(200);
});

test('failing a deployment requires the right to the volumes of the version that it reverts to', async () => {
  const stage = new Stage();
  const path = `/v1/deployment/fail/${await stage.deploy()}`;
  expect((await stage.put(path, {}, 'writer')).status).toBe(403);
  expect((await stage.put(path, {}, 'mounter')).json()).toMatchObject({ RevertedJobVersion: 0 });
});

test('a failed deployment does not revert to a version that its namespace rules out', async () => {
  const stage = new Stage();
  const path = `/v1/deployment/fail/${await stage.deploy()}`;
  await stage.configure({ DisabledTaskDrivers: ['raw_exec'] });
  expect((await stage.put(path, {})).json()).toMatchObject({ RevertedJobVersion: null });
});
