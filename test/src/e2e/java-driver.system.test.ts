import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, jobSpec, MockServer, programOnPath, skipUnless } from '@steppe/testing';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { runBatchTask, startSingleNode } from '../kit/single-node.js';

const canRun = programOnPath('javac') !== undefined && spawnSync('unshare', ['-m', '-p', '-f', 'true']).status === 0;
const SOURCE = `import java.nio.file.*;
public class Main { public static void main(String[] args) throws Exception {
  for (var key : "user.name user.dir java.version colour".split(" ")) System.out.println(System.getProperty(key));
  System.out.println(String.join("|", args) + " heap=" + (Runtime.getRuntime().maxMemory() >> 20));
  for (var kind : "pid ipc".split(" ")) System.out.println(Files.readSymbolicLink(Path.of("/proc/self/ns", kind)));
  System.out.println(Files.readAllLines(Path.of("/proc/self/status")));
  Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("shut down")));
  System.out.println("ready");
  if (Boolean.getBoolean("stays")) Thread.currentThread().join();
} }`;
const JAR = { jar_path: 'local/app.jar' };

const sharedNamespaces = (output: string): readonly string[] =>
  ['pid', 'ipc'].filter((kind) => output.includes(readlinkSync(`/proc/self/ns/${kind}`)));

skipUnless(
  describe,
  canRun,
  'needs root, namespaces and a JDK',
)('the java driver', () => {
  const cluster = new Cluster();
  const node = cluster.add();
  let task: object;
  const start = () =>
    startSingleNode(
      node,
      `client { options { "driver.allowlist" = "java" "user.checked_drivers" = "exec" "alloc_dir.mounts" = "false" } }
       plugin "exec" { config { seccomp = "strict" denied_host_uids = "1" } }
       plugin "java" { config { allow_caps = ["chown", "net_admin"] default_pid_mode = "host" default_ipc_mode = "host" } }`,
    );

  beforeAll(async () => {
    execFileSync('javac', [cluster.write('Main.java', SOURCE)]);
    execFileSync('jar', ['cfe', 'app.jar', 'Main', 'Main.class'], { cwd: cluster.directory });
    const jar = readFileSync(join(cluster.directory, 'app.jar'));
    const { url } = await MockServer.start((_, response) => response.end(jar), { host: node.host });
    task = { Artifacts: [{ GetterSource: `${url}/app.jar` }], Resources: { CPU: 100, MemoryMB: 512 } };
    await start();
  });
  afterAll(() => cluster.stop('SIGTERM'));

  test('runs a JAR in the default modes of the node, with a heap that follows its memory', async () => {
    const config = { ...JAR, jvm_options: ['-Dcolour=red', '-XX:+UseG1GC'], args: ['a b', 'c'] };
    const { output, status } = await runBatchTask(node, 'java', config, task);
    const [stub] = await node.json<{ ID: string }[]>('/v1/nodes');
    const { Attributes } = await node.json<{ Attributes: Record<string, string> }>(`/v1/node/${stub?.ID}`);
    expect(output.split('\n', 5)).toEqual(['nobody', '/', Attributes['driver.java.version'], 'red', 'a b|c heap=384']);
    expect([status, sharedNamespaces(output)]).toEqual(['complete', ['pid', 'ipc']]);
  });

  test('runs a class with the settings of the sandbox', async () => {
    const sandbox = { pid_mode: 'private', ipc_mode: 'private', cap_add: ['net_admin'], cap_drop: ['all'] };
    const config = { class: 'Main', class_path: 'app.jar', work_dir: '/local', ...sandbox };
    const { output } = await runBatchTask(node, 'java', config, task);
    expect(output).toMatch(/^nobody\n\/local\n.*CapEff:\t0000000000001000/s);
    expect(sharedNamespaces(output)).toEqual([]);
  });

  test.each(['root', 'daemon'])('refuses the user %s, whom the node denies for exec', async (User) => {
    expect((await runBatchTask(node, 'java', JAR, { User })).events).toContain('is disallowed');
  });

  test('a JVM outlives its agent, and the next one stops it gracefully', async () => {
    const Config = { ...JAR, jvm_options: ['-Dstays=true'], pid_mode: 'private' };
    await node.put('/v1/jobs', { Job: jobSpec('app', { task: { ...task, Driver: 'java', Config } }) });
    const read = async (): Promise<string> => {
      const [alloc] = await node.json<{ ID: string; ClientStatus: string }[]>('/v1/job/app/allocations');
      const { text } = await node.request(`/v1/client/fs/cat/${alloc?.ID}?path=alloc/logs/main.stdout.0`);
      return `${alloc?.ClientStatus}: ${text.match(/^(?:ready|shut down)$/gm)?.join()}`;
    };
    await eventually(async () => expect(await read()).toBe('running: ready'));
    await node.stop('SIGKILL');
    await start();
    await eventually(async () =>
      expect((await node.command('alloc exec', '-i=false', '-job', 'app', 'id')).text).toContain('nobody'),
    );
    await node.command('job stop', '-detach', 'app');
    await eventually(async () => expect(await read()).toBe('complete: ready,shut down'));
  });
});
