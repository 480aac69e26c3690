import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, Program } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fetchForwardedPage } from '../daily/forwarded-page.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppePath } from '../kit/programs.js';

/** A namespace that stands for the machine, so that the real one keeps its interfaces and settings. */
const MACHINE = `steppe-e2e-${process.pid}`;
const INSIDE = ['nsenter', `--net=/run/netns/${MACHINE}`, '--'];

function run(...command: readonly string[]): { readonly status: number | null; readonly text: string } {
  const [program = '', ...args] = command;
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  return { status, text: `${stdout}${stderr}` };
}

/** Why groups cannot have their own network here; empty if they can. */
function obstacle(): string {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'not root on Linux';
  const script = `ip link set lo up && ip link add name br0 type bridge && ip link delete br0 && nft list tables`;
  const { status, text } = run('sh', '-c', `ip netns add ${MACHINE} && ${INSIDE.join(' ')} sh -c '${script}'`);
  if (status !== 0) run('ip', 'netns', 'delete', MACHINE);
  return status === 0 ? '' : `no namespaces, bridges or nft: ${text.trim()}`;
}

const reason = obstacle();
const cluster = new Cluster();
const agent = cluster.add({
  host: '127.0.0.1',
  config: `
    server { enabled = true bootstrap_expect = 1 }
    client { enabled = true network_interface = "lo" }
    plugin "raw_exec" { config { enabled = true } }`,
  runner: [...INSIDE, process.execPath],
});

const steppe = async (...args: readonly string[]): Promise<string> =>
  (await finished(new Program(steppePath, args, { runner: [...INSIDE, process.execPath] }))).text;

/** Asks the port of the node from the node itself. */
const ask = (): string =>
  run(...INSIDE, process.execPath, '-e', `fetch('http://127.0.0.1:5000').then((a) => a.text()).then(console.log)`).text;

const SERVER = `require('node:http').createServer((_, answer) => answer.end('from ' + process.pid)).listen(8080)`;
const NEIGHBOUR = `
const ask = () => fetch('http://127.0.0.1:8080').then((a) => a.text()).then(console.log, () => setTimeout(ask, 100));
ask();
setInterval(() => undefined, 1000);`;
const task = (name: string, script: string): string => `
    task "${name}" {
      driver = "raw_exec"
      config {
        command = "${process.execPath}"
        args    = ["-e", ${JSON.stringify(script)}]
      }
      resources {
        cpu    = 10
        memory = 50
      }
    }`;

(reason === '' ? describe : describe.skip)(`a bridge network${reason === '' ? '' : ` (skipped: ${reason})`}`, () => {
  beforeAll(() => {
    writeFileSync(
      join(cluster.directory, 'web.hcl'),
      `
job "web" {
  group "web" {
    network {
      mode = "bridge"
      port "http" {
        static = 5000
        to     = 8080
      }
    }
    ${task('server', SERVER)}
    ${task('neighbour', NEIGHBOUR)}
  }
}`,
    );
  });

  afterAll(async () => {
    await steppe('job', 'stop', '-purge', 'web');
    await cluster.stop();
    run('ip', 'netns', 'delete', MACHINE);
  });

  test('connects the tasks of a group, forwards its ports, survives the agent and goes with the job', async () => {
    await agent.start();
    await expect(steppe('job', 'run', join(cluster.directory, 'web.hcl'))).resolves.toContain(
      'finished with status "complete"',
    );
    await eventually(async () => expect(ask()).toMatch(/^from \d+/));
    const answer = ask();
    await eventually(async () => {
      await expect(steppe('alloc', 'logs', '-job', 'web', 'neighbour')).resolves.toContain(answer.trim());
    });

    await agent.stop('SIGKILL');
    expect(ask()).toBe(answer);
    await agent.start();
    expect(ask()).toBe(answer);
    expect(await fetchForwardedPage(INSIDE, '-job=web', 'http')).toBe(answer.trim());

    await steppe('job', 'stop', 'web');
    await eventually(async () => {
      expect(run(...INSIDE, 'ip', '-o', 'link', 'show', 'type', 'veth').text).toBe('');
      expect(run(...INSIDE, 'nft', 'list', 'table', 'ip', 'steppe').text).not.toContain('8080');
    });
  });
});
