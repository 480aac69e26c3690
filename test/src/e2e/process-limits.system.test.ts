import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { TaskCgroups } from '@steppe/client';
import { createTempDirectory, eventually, RecordingLogger, skipUnless } from '@steppe/testing';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { removeCgroupParent } from './cgroup-parent.js';

const PARENT = `steppe-pids-${process.pid}`;
const REACHED = 'Reached the limit of 20 processes and threads';
const logger = new RecordingLogger();
const canLimit =
  new TaskCgroups({ parent: PARENT }, { logger }).problem === undefined && logger.messages('warn').length === 0;

/** Starts this many processes, and fails if one is refused. */
const forking = (count: number): string => `(for i in $(seq ${count}); do sleep 300 & done)`;

interface Allocation {
  readonly ClientStatus: string;
  readonly TaskStates: { readonly main: { readonly Events: readonly { readonly DisplayMessage: string }[] } };
}

skipUnless(
  describe,
  canLimit,
  'needs root and the pids controller',
)('limits on processes', () => {
  let agent: BuiltAgent;
  beforeAll(async () => {
    const config = join(createTempDirectory(), 'agent.hcl');
    writeFileSync(config, `client { cgroup_parent = "${PARENT}" task_pids_limit = 20 total_pids_limit = 32 }`);
    agent = await startBuiltAgent(`-config=${config}`);
  });
  // The orphans of earlier tasks count towards the total until the machine's init has reaped them.
  beforeEach(() => {
    const parent = existsSync('/sys/fs/cgroup/pids') ? `pids/${PARENT}` : `${PARENT}.slice`;
    return eventually(() => expect(readFileSync(`/sys/fs/cgroup/${parent}/pids.current`, 'utf8')).toBe('0\n'));
  });
  afterAll(async () => {
    await agent.stop('SIGTERM');
    removeCgroupParent(PARENT);
  });

  async function run(ID: string, script: string, Driver = 'raw_exec'): Promise<void> {
    const Config = { command: '/bin/sh', args: ['-c', script] };
    const Tasks = [{ Name: 'main', Driver, Config, KillTimeout: 1e8, Resources: { CPU: 10, MemoryMB: 64 } }];
    const once = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
    const Job = { ID, Type: 'batch', TaskGroups: [{ Name: 'g', Tasks, ...once }] };
    expect((await fetch(`${agent.url}/v1/jobs`, { method: 'PUT', body: JSON.stringify({ Job }) })).status).toBe(200);
  }

  const expectStatus = (job: string, status: string, event = ''): Promise<void> =>
    eventually(async () => {
      const [allocation] = await agent.json<readonly Allocation[]>(`/v1/job/${job}/allocations`);
      const events = allocation?.TaskStates.main.Events.map(({ DisplayMessage }) => DisplayMessage).join('\n');
      expect([allocation?.ClientStatus, events]).toEqual([status, expect.stringContaining(event)]);
    });

  test.each(['raw_exec', 'exec'])('a task of %s that fails at its limit is told so', async (driver) => {
    await run(driver, forking(40), driver);
    await expectStatus(driver, 'failed', REACHED);
  });

  test('a task that copes with its limit succeeds', async () => {
    await run('copes', `${forking(40)}; exit 0`);
    await expectStatus('copes', 'complete');
  });

  test('a task at its limit gets an event, leaves the rest of the total to others, and can be killed', async () => {
    await run('full', `trap '' INT TERM; ${forking(40)}; sleep 300`);
    await expectStatus('full', 'running', REACHED);
    await run('small', forking(3));
    await expectStatus('small', 'complete');
    await run('large', forking(15));
    await expectStatus('large', 'failed');
    await fetch(`${agent.url}/v1/job/full`, { method: 'DELETE' });
    await expectStatus('full', 'complete');
  });
});
