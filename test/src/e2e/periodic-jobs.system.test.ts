import { afterEach, expect, test } from '@jest/globals';
import { eventually, jobSpec, ownLoopbackHost } from '@steppe/testing';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson, request } from '../kit/requests.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

const LOG = join(cluster.directory, 'launches');
/** Adds the id of the launched job to a file. */
const JOB = jobSpec('tick', {
  job: { Type: 'batch', Periodic: { Specs: ['* * * * * * *'] } },
  group: {
    Name: 'g',
    EphemeralDisk: { SizeMB: 10 },
    RestartPolicy: { Attempts: 0, Mode: 'fail' },
    ReschedulePolicy: { Attempts: 0, Unlimited: false },
  },
  task: {
    Config: { command: '/bin/sh', args: ['-c', `echo $NOMAD_JOB_ID >> ${LOG}`] },
    Resources: { CPU: 1, MemoryMB: 10 },
    LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
  },
});

/** The jobs that have run, in order. */
const ran = (): readonly string[] =>
  existsSync(LOG)
    ? readFileSync(LOG, 'utf8')
        .split('\n')
        .filter((line) => line !== '')
    : [];

test('a job that is due every second is never launched twice, however often its agent is killed', async () => {
  const host = ownLoopbackHost();
  const start = (): Promise<BuiltAgent> =>
    cluster
      .addServer({
        name: 'alder',
        host,
        config: `client { enabled = true }
        plugin "raw_exec" { config { enabled = true } }`,
      })
      .start();
  let agent = await start();
  await eventually(async () => {
    const { status, text } = await request(`${agent.url}/v1/jobs`, { method: 'PUT', body: { Job: JOB } });
    expect([status, text]).toEqual([200, expect.any(String)]);
  });
  for (let round = 0; round < 4; round += 1) {
    const before = ran().length;
    await eventually(async () => expect(ran().length).toBeGreaterThan(before + 2));
    await agent.stop('SIGKILL');
    agent = await start();
  }
  const before = ran().length;
  await eventually(async () => expect(ran().length).toBeGreaterThan(before + 2));
  const children = await getJson<readonly { ID: string }[]>(`${agent.url}/v1/jobs?prefix=tick/periodic-`);
  const ids = children.map(({ ID }) => ID);
  expect(new Set(ran()).size).toBe(ran().length);
  expect(ids).toEqual(expect.arrayContaining([...ran()].slice(0, before)));
  // A second launch for the same time would have got the id of a second that is yet to come.
  expect(Number(ids.at(-1)?.replace('tick/periodic-', ''))).toBeLessThanOrEqual(Date.now() / 1_000);
});
