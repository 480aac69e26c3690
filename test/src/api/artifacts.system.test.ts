import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ArtifactsHook, DownloadProgram, Downloads } from '@steppe/artifacts';
import { downloadSettings } from '@steppe/artifacts/internal';
import { AgentConfig } from '@steppe/config/di';
import { Clock, Logger } from '@steppe/runtime/di';
import { eventually, MockServer } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { runJob, shellTask, type RunningAlloc } from './running-job.js';
import { sampleJob } from './scheduling-agent.js';

/** Downloads with the built program, because only this process compiles sources on the fly. */
const realDownloadsModule = new ContainerModule(({ rebind }) => {
  const built = new URL('../../../packages/artifacts/dist/program/artifact-download.js', import.meta.url);
  rebind(ArtifactsHook)
    .toResolvedValue(
      (config: AgentConfig, clock: Clock, logger: Logger) => {
        const settings = downloadSettings(config);
        const program = new DownloadProgram({
          settings,
          environment: {},
          clock,
          logger,
          program: fileURLToPath(built),
        });
        return new ArtifactsHook({ downloads: new Downloads({ program, settings }) });
      },
      [AgentConfig, Clock, Logger],
    )
    .inSingletonScope();
});

const requests: string[] = [];
const files = await MockServer.start(({ url = '' }, response) => {
  requests.push(url);
  const isFirst = requests.filter((each) => each === url).length === 1;
  if (url.startsWith('/missing') || (url === '/late' && isFirst)) response.writeHead(404).end();
  else response.end(gzipSync(`content of ${url}`));
});
const address = files.url;
let agent: TestAgent;
beforeAll(async () => {
  agent = await startDevAgent({ modules: [realTasksModule, realDownloadsModule] });
});
afterAll(() => agent.stop());

const get = (path: string) => agent.request(path, { token: 'root' });

test('a task starts with its artifacts, each of which is downloaded only once', async () => {
  const Artifacts = [
    { GetterSource: `${address}/\${NOMAD_TASK_NAME}.gz` },
    { GetterSource: `${address}/late`, GetterMode: 'file', RelativeDest: '../alloc/data/late' },
  ];
  const RestartPolicy = { Attempts: 3, Delay: 0, Interval: 60e9, Mode: 'fail' };
  const { ID, TaskStates } = await runJob(agent, 'fetch', [
    shellTask('main', 'exec sleep 600', { Artifacts, RestartPolicy }),
  ]);
  expect((await get(`/v1/client/fs/cat/${ID}?path=main/local/main`)).text).toBe('content of /main.gz');
  expect((await get(`/v1/client/fs/stat/${ID}?path=alloc/data/late`)).status).toBe(200);
  expect(requests.toSorted()).toEqual(['/late', '/late', '/main.gz']);
  expect(TaskStates['main']?.Events.map(({ Type }) => Type)).toEqual([
    'Received',
    'Task Setup',
    'Downloading Artifacts',
    'Failed Artifact Download',
    'Restarting',
    'Downloading Artifacts',
    'Started',
  ]);
  await agent.request('/v1/job/fetch', { method: 'DELETE', token: 'root' });
});

test('a task without its artifact does not start, and its event hides secrets', async () => {
  const GetterSource = `${address.replace('//', '//me:hidden@')}/missing?token=hidden`;
  const task = shellTask('main', 'exec sleep 600', {
    Artifacts: [{ GetterSource }],
    RestartPolicy: { Attempts: 0, Mode: 'fail' },
  });
  const Job = sampleJob('lost', {
    TaskGroups: [{ Name: 'g', ReschedulePolicy: { Attempts: 0, Unlimited: false }, Tasks: [task] }],
  });
  await agent.request('/v1/jobs', { method: 'PUT', token: 'root', body: JSON.stringify({ Job }) });
  await eventually(async () => {
    const [alloc] = (await get('/v1/job/lost/allocations')).json() as readonly RunningAlloc[];
    const shown = `${address.replace('//', '//<redacted>@')}/missing?token=<redacted>`;
    expect(alloc?.TaskStates['main']?.Events).toContainEqual(
      expect.objectContaining({
        Type: 'Failed Artifact Download',
        DisplayMessage: `failed to download artifact "${shown}": bad response code: 404`,
      }),
    );
    expect(alloc?.ClientStatus).toBe('failed');
  });
  await agent.request('/v1/job/lost', { method: 'DELETE', token: 'root' });
});
