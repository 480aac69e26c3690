import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { runJob, shellTask } from './running-job.js';

let agent: TestAgent;
beforeAll(async () => {
  agent = await startDevAgent({ modules: [realTasksModule] });
});
afterAll(() => agent.stop());

const fetchOutput = async (id: string): Promise<string> =>
  (await agent.request(`/v1/client/fs/logs/${id}?task=main&type=stdout&plain=true`)).text;

/** Prints its arguments and environment, then keeps running. */
const TELL = 'echo "$0 $*"; id -u; pwd; echo "$KEPT$DENIED"; exec sleep 600';

test('a node reports the attributes that jobs require implicitly', async () => {
  let id = '';
  await eventually(async () => {
    const nodes = (await agent.request('/v1/nodes')).json() as { ID: string }[];
    expect(nodes).toHaveLength(1);
    id = nodes[0]?.ID ?? '';
  });
  const { Attributes } = (await agent.request(`/v1/node/${id}`)).json() as { Attributes: Record<string, string> };
  expect(Attributes).toMatchObject({
    'nomad.service_discovery': 'true',
    'nomad.version': expect.stringMatching(/^\d+\.\d+\.\d+/),
    'os.signals': expect.stringMatching(/SIGHUP.*SIGINT.*SIGTERM/),
  });
});

test('a job with signals, services, checks, identities and every setting of raw_exec is placed and runs', async () => {
  const isRoot = process.getuid?.() === 0;
  const task = shellTask('main', '', {
    Config: {
      command: '/bin/sh',
      args: ['-c', TELL, '-p', 8080, true, 1.5],
      work_dir: '/',
      denied_envvars: ['DEN*'],
      oom_score_adj: 100,
      cgroup_v2_override: 'custom.slice',
      cgroup_v1_override: [{ pids: 'custom' }],
    },
    Env: { KEPT: 'kept', DENIED: 'denied' },
    User: isRoot ? 'nobody' : '',
    KillSignal: 'SIGINT',
    Templates: [{ EmbeddedTmpl: 'x', DestPath: 'local/x', ChangeMode: 'signal', ChangeSignal: 'SIGHUP' }],
    Identities: [{ Name: 'other', Audience: ['other'], File: true }],
  });
  const checks = [{ Type: 'tcp', Interval: 10_000_000_000, Timeout: 2_000_000_000 }];
  const alloc = await runJob(agent, 'own', [task], {
    Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
    Services: [{ Name: 'web', Provider: 'nomad', PortLabel: 'http', Checks: checks }],
  });
  const user = isRoot ? 65_534 : process.getuid?.();
  await eventually(async () => expect(await fetchOutput(alloc.ID)).toBe(`-p 8080 true 1.5\n${user}\n/\nkept\n`));
  expect(alloc.TaskStates['main']?.Events.filter(({ Type }) => Type === 'Driver')).toHaveLength(2);
});
