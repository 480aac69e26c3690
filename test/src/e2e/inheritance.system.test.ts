import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, jobSpec, listProcesses, MockServer, Program, skipUnless } from '@steppe/testing';
import { readdirSync, readlinkSync } from 'node:fs';
import { Cluster } from '../kit/cluster.js';
import { steppePath } from '../kit/programs.js';
import { runBatchTask, shell, startSingleNode } from '../kit/single-node.js';

skipUnless(
  describe,
  process.platform === 'linux',
  'needs Linux',
)('an agent that a shell has started', () => {
  const cluster = new Cluster();
  const node = cluster.add({ runner: ['bash', '-c', 'exec "$@" 200</etc/passwd', 'bash', process.execPath] });
  /** The shell's file, and the database, which a native library opens. */
  const OF_AGENT = /passwd|\.mdb/;

  async function submit(id: string, task: object = {}): Promise<string> {
    await node.put('/v1/jobs', {
      Job: jobSpec(id, { task: { Driver: 'raw_exec', Config: shell('sleep 600'), ...task } }),
    });
    return eventually(async () => (await node.json<[{ ID: string }]>(`/v1/job/${id}/allocations`))[0].ID);
  }

  beforeAll(() =>
    startSingleNode(
      node,
      'plugin "raw_exec" { config { enabled = true } } client { options { "env.allowlist" = "PATH,APP_*" } }',
      { APP_MODE: 'inherited', APP_PASS: 'inherited', OTHER: 'inherited' },
    ),
  );
  afterAll(() => cluster.stop());

  test('a task inherits only the variables of env.allowlist', async () => {
    const { output } = await runBatchTask(node, 'raw_exec', shell('env | grep =inherited'));
    expect(output).toBe('APP_MODE=inherited');
  });

  test('a task has only its standard streams, and the agent keeps what may be its lock', async () => {
    const { output } = await runBatchTask(node, 'raw_exec', shell('ls /proc/$$/fd; true'));
    expect([output, readlinkSync(`/proc/${node.pid}/fd/200`)]).toEqual(['0\n1\n2', '/etc/passwd']);
  });

  test('a command in a task has no file of the agent', async () => {
    const id = await submit('service');
    await eventually(async () =>
      expect(await node.json(`/v1/allocation/${id}`)).toMatchObject({ ClientStatus: 'running' }),
    );
    const command = new Program(steppePath, [
      'alloc',
      'exec',
      `-address=${node.url}`,
      '-i=false',
      id,
      'ls',
      '-l',
      '/proc/self/fd',
    ]);
    expect(await command.exit).toBe(0);
    expect(command.stdout).not.toMatch(OF_AGENT);
  });

  test('neither has a download', async () => {
    const stalling = await MockServer.start(undefined, { host: node.host });
    const id = await submit('download', { Artifacts: [{ GetterSource: `${stalling.url}/file` }] });
    const files = await eventually(() => {
      const found = listProcesses().find(({ args }) =>
        args.join(' ').startsWith(`steppe-download main ${id.slice(0, 8)}`),
      );
      const directory = `/proc/${found?.pid}/fd`;
      return readdirSync(directory).map((name) => readlinkSync(`${directory}/${name}`));
    });
    expect(files.join('\n')).not.toMatch(OF_AGENT);
  });
});
