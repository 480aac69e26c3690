import { afterAll, expect, test } from '@jest/globals';
import { TaskCgroups } from '@steppe/client';
import { createTempDirectory, eventually, RecordingLogger, skipUnless } from '@steppe/testing';
import { coresText } from '@steppe/values/internal';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { removeCgroupParent } from './cgroup-parent.js';

/** Keeps the agent apart from others on this machine. */
const PARENT = `steppe-cores-${process.pid}`;
const { cores } = new TaskCgroups({ parent: PARENT }, { logger: new RecordingLogger() });
const [first = 0, ...others] = cores;
const directory = createTempDirectory();
let agent: BuiltAgent | undefined;

afterAll(async () => {
  await agent?.stop('SIGTERM');
  removeCgroupParent(PARENT);
});

/** Runs a task that keeps writing the cores that it may use, and `NOMAD_CPU_CORES`, to a file of its name. */
async function run(ID: string, resources: object): Promise<void> {
  const file = join(directory, ID);
  const line = '$(sed -n "s/^Cpus_allowed_list:\\t//p" /proc/self/status) $NOMAD_CPU_CORES';
  const script = `while :; do echo ${line} >${file}.new; mv ${file}.new ${file}; sleep 0.1; done`;
  const Tasks = [
    {
      Name: 'main',
      Driver: 'raw_exec',
      Config: { command: '/bin/sh', args: ['-c', script] },
      Resources: { MemoryMB: 20, ...resources },
    },
  ];
  const Job = { ID, Datacenters: ['*'], TaskGroups: [{ Name: 'g', Tasks }] };
  const reply = await fetch(`${agent?.url}/v1/jobs`, { method: 'PUT', body: JSON.stringify({ Job }) });
  expect(await reply.json()).toMatchObject({ Warnings: '' });
}

const get = async <T>(path: string): Promise<T> => (await (await fetch(`${agent?.url}${path}`)).json()) as T;

const seenBy = (job: string, expected: string): Promise<void> =>
  eventually(() => expect(readFileSync(join(directory, job), 'utf8').trim()).toBe(expected));

const testWithCores = skipUnless(test, cores.length > 1, 'needs root and the cpuset controller with two cores');

testWithCores('a task has its cores for itself, and all others share the rest', async () => {
  const config = join(directory, 'agent.hcl');
  writeFileSync(config, `client { cgroup_parent = "${PARENT}" }`);
  agent = await startBuiltAgent(`-config=${config}`);
  await run('shared', { CPU: 10 });
  await seenBy('shared', coresText(cores));
  const places = [`cpuset/${PARENT}`, `${PARENT}.slice`].map((group) => join('/sys/fs/cgroup', group));
  expect(places.filter(existsSync)).toHaveLength(1);
  await run('own', { Cores: 1 });
  await seenBy('own', `${first} ${first}`);
  await seenBy('shared', coresText(others));
  const [allocation] = await get<readonly { readonly ID: string }[]>('/v1/job/own/allocations');
  expect(await get(`/v1/allocation/${allocation?.ID}`)).toMatchObject({
    AllocatedResources: { Tasks: { main: { Cpu: { ReservedCores: [first] } } } },
    TaskResources: { main: { Cores: 1 } },
  });
  await fetch(`${agent.url}/v1/job/own`, { method: 'DELETE' });
  await seenBy('shared', coresText(cores));
});
