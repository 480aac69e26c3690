import { afterAll, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { chmodSync } from 'node:fs';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson, request } from '../kit/requests.js';
import { describeEngines, relay } from './containers-engines.js';
import { recursorProgram } from './mock-recursor.js';

/** Prints, again and again, its name server and what the C library finds for a service, an alias and another name. */
const lookUps = (find: string): string => `trap exit TERM INT
n=0
while sleep 0.5; do
  n=$((n + 1))
  echo $n $(grep nameserver /etc/resolv.conf) $(for name in db.service.consul alias.service.nomad www.example.test; do
    ${find} 2>&1 | grep -o '192[.]0[.]2[.][0-9]*' | head -n 1
  done)
done`;

/** Prints what a command finds in `resolv.conf`. */
const once = (command: string): string =>
  `trap exit TERM INT; echo 1 found $(${command} /etc/resolv.conf); while sleep 0.5; do :; done`;

const RESOLVED = 'nameserver 172.26.72.1 192.0.2.1 192.0.2.99 192.0.2.99';

await describeEngines('DNS for tasks', [{ kind: 'podman' }, { kind: 'docker' }], (engine) => {
  const { endpoint, enter, image, pauseImage } = engine;
  const cluster = new Cluster();
  const host = ownLoopbackHost();
  const url = `http://${host}:4646`;
  const cleanUps: (() => void)[] = [];

  afterAll(async () => {
    for (const cleanUp of cleanUps) cleanUp();
    await cluster.stop();
    await engine.stop();
  });

  function startAgent(dns = ''): Promise<BuiltAgent> {
    const config = `client { enabled = true cpu_total_compute = 4000 }
      dns { enabled = true recursors = ["127.0.0.1:5353"] ${dns} }
      plugin "raw_exec" { config { enabled = true } }
      plugin "docker" { config { shared_images = ["*"] endpoint = "${endpoint}" infra_image = "${pauseImage}" gc { image = false } } }`;
    return cluster.addServer({ name: 'one', host, config, runner: [...enter, process.execPath] }).start();
  }

  const group = (Name: string, Driver: string, rest: object = {}, script?: string, settings: object = {}) => {
    const Config =
      Driver === 'docker'
        ? { image, command: 'sh', args: ['-c', script ?? lookUps('ping -c 1 -w 1 $name')], ...settings }
        : { command: '/bin/sh', args: ['-c', script ?? lookUps('getent -s dns ahostsv4 $name')] };
    return { Name, Tasks: [{ Name: 'main', Driver, Config, Resources: { CPU: 20, MemoryMB: 64 } }], ...rest };
  };

  const run = (ID: string, ...TaskGroups: readonly object[]): Promise<void> =>
    eventually(async () => {
      expect(await request(`${url}/v1/jobs`, { method: 'PUT', body: { Job: { ID, TaskGroups } } })).toMatchObject({
        status: 200,
      });
    });

  /** Waits until the last line of a group has a text and a higher number. @returns that number */
  const printed = (name: string, text: string, after = 0): Promise<number> =>
    eventually(async () => {
      const all = await getJson<{ ID: string; TaskGroup: string }[]>(`${url}/v1/allocations`);
      const id = all.find(({ TaskGroup }) => TaskGroup === name)?.ID;
      const log = await request(`${url}/v1/client/fs/logs/${id}?task=main&type=stdout&plain=true`);
      const line = log.text.trim().split('\n').at(-1) ?? '';
      expect(`${name}: ${line}`).toContain(text);
      expect(Number.parseInt(line, 10)).toBeGreaterThan(after);
      return Number.parseInt(line, 10);
    });

  test('tasks in bridge networks and containers resolve services and other names, also after a restart of the agent', async () => {
    chmodSync(cluster.directory, 0o755);
    const [program, ...args] = [...enter, process.execPath, '-e', recursorProgram(5_353)];
    const recursor = spawn(program, args);
    cleanUps.push(
      () => void recursor.kill(),
      (await relay(engine, { host, port: 4_646 }, { host, port: 4_646 })).close,
    );
    let agent = await startAgent();
    const bridge = { Networks: [{ Mode: 'bridge' }] };
    const Services = [
      { Name: 'db', Address: '192.0.2.1' },
      { Name: 'alias', Address: 'db.example.test' },
    ];
    await run(
      'dns',
      group('process', 'raw_exec', { ...bridge, Services }),
      group('container', 'docker'),
      group('container-on-host', 'docker', {}, undefined, { network_mode: 'host' }),
      group('container-in-bridge', 'docker', bridge),
    );
    for (const name of ['process', 'container', 'container-on-host', 'container-in-bridge'])
      await printed(name, RESOLVED);
    await run(
      'own-servers',
      group(
        'own-servers',
        'docker',
        { Networks: [{ Mode: 'bridge', DNS: { Servers: ['127.0.0.9'] } }] },
        once('grep nameserver'),
      ),
    );
    await printed('own-servers', 'nameserver 127.0.0.9');

    await agent.stop('SIGKILL');
    agent = await startAgent();
    await printed('process', RESOLVED, (await printed('process', 'nameserver')) + 1);

    // Containers alone keep the name server running.
    await run('dns', group('container', 'docker'));
    await eventually(async () => {
      const all = await getJson<{ ClientStatus: string }[]>(`${url}/v1/job/dns/allocations`);
      expect(all.filter(({ ClientStatus }) => ClientStatus !== 'complete')).toHaveLength(1);
    });
    await agent.stop('SIGINT');
    await startAgent('serve_tasks = false');
    await printed('container', '192.0.2.99', (await printed('container', 'nameserver')) + 4);
    await run('unserved', group('unserved', 'raw_exec', bridge, once('grep -c 172.26.72.1')));
    await printed('unserved', 'found 0');

    // Only the agent removes the network namespaces of groups.
    for (const job of ['dns', 'own-servers', 'unserved']) await request(`${url}/v1/job/${job}`, { method: 'DELETE' });
    await eventually(async () => {
      const all = await getJson<{ ClientStatus: string }[]>(`${url}/v1/allocations`);
      expect(all.filter(({ ClientStatus }) => ClientStatus !== 'complete')).toEqual([]);
    });
  });
});
