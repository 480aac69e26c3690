// @needs real-time
// @needs registry
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless, writeFiles } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { cpSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { TestHosts, whyNoHosts } from '../docs/test-hosts.js';
import { bundlePath } from '../kit/programs.js';
import { root } from '../workspace/workspace-dirs.js';
import { buildRelease } from './releases.js';

const ADDRESSES = { server: '10.0.0.11', client: '10.0.0.21', outsider: '10.0.0.2' };
type Name = keyof typeof ADDRESSES;
const AGENTS = ['server', 'client'] as const;
const KEY = `encrypt = "${Buffer.alloc(32, 9).toString('base64')}"`;
const CHECK = 'steppe upgrade -check -config=/etc/agent.hcl';
const LINE = 'plugin "node" { config { allowed_isolation = ["process", "thread", "sandbox"] } }';

const FILES = {
  'server.hcl': `server { enabled = true bootstrap_expect = 1 heartbeat_grace = "10m" ${KEY} }`,
  'client.hcl': `server { ${KEY} }
    client { enabled = true servers = ["${ADDRESSES.server}"] cgroup_parent = "hand-${randomUUID()}" gc_disk_usage_threshold = 100 }`,
  'shop/package.json':
    '{ "name": "shop", "scripts": { "start": "node server.js" }, "steppe": { "domain": "shop.example.com" } }',
  'shop/server.js': `const start = require('crypto').randomUUID();
    require('http').createServer((_, reply) => reply.end(process.env.WORD + ' ' + start)).listen(process.env.PORT);`,
  'shop.env': 'WORD=open',
};

const reason = process.env['STEPPE_TEST_UPGRADE'] === '1' ? whyNoHosts() : 'needs STEPPE_TEST_UPGRADE=1';

// The tests are the steps of one story.
skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('a hand-written region of the last release, with an app from 0.5.0', () => {
  const hosts = new TestHosts();
  const run = (name: Name, command: string) => hosts.all.find((host) => host.name === name)!.run(command);
  async function on(name: Name, command: string): Promise<string> {
    const { code, output } = await run(name, command);
    if (code !== 0) throw new Error(`${name}: \`${command}\` exited with ${code}:\n${output}`);
    return output.trim();
  }
  const api = async (path: string) => JSON.parse(await on('server', `steppe operator api '${path}' 2>/dev/null`));

  async function install(checkout: string): Promise<void> {
    const directory = join(hosts.shared, randomUUID());
    cpSync(dirname(bundlePath('server', checkout)), directory, { recursive: true, dereference: true });
    for (const name of AGENTS) await on(name, `chmod -R a+rX ${directory}; chmod a+x ${directory}/main.mjs`);
    for (const name of AGENTS) await on(name, `ln -sf ${directory}/main.mjs /usr/local/bin/steppe`);
  }

  async function restart(name: Name): Promise<void> {
    await on(
      name,
      `if pkill -INT -f '[-]config=/etc/agent.hcl'; then while pgrep -f '[-]config=/etc/agent.hcl'; do sleep 0.1; done; fi`,
    );
    await on(name, 'setsid -f steppe agent -config=/etc/agent.hcl >> /run/agent.log 2>&1');
    await eventually(() => on(name, 'env curl -sf http://127.0.0.1:4646/v1/agent/health'));
  }

  async function visit(from: Name): Promise<string> {
    const [{ Address, Port }] = await api('/v1/service/shop?healthy=true');
    return (await run(from, `env curl -s -m 5 http://${Address}:${Port}`)).output;
  }

  let page: string;

  beforeAll(async () => {
    const [first, last] = [buildRelease('9ace4ac8'), buildRelease('0cb9f4b0')];
    await hosts.create(ADDRESSES);
    writeFiles(hosts.shared, FILES);
    await install(first);
    for (const name of AGENTS) {
      const common = 'data_dir = "/var/lib/agent"\nacl { enabled = true }';
      await on(name, `echo '${common}' | cat - /run/shared/${name}.hcl > /etc/agent.hcl`);
      await restart(name);
    }
    await on('server', `NOMAD_TOKEN=$(steppe acl bootstrap -t '{{ .SecretID }}')`);
    await eventually(async () => expect(await api('/v1/nodes')).toMatchObject([{ Status: 'ready' }]));
    const flags = '-isolation=process -env-file=/run/shared/shop.env';
    await on('server', `steppe deploy -detach ${flags} /run/shared/shop`);
    page = await eventually(async () => {
      const text = await visit('outsider');
      expect(text).toMatch(/^open /);
      return text;
    });
    await install(last);
    for (const name of AGENTS) await restart(name);
    await install(root);
  }, 1_800_000);
  afterAll(() => hosts.remove());

  test('the check names the app, and fails on its node until that has the line', async () => {
    const ofRegion = await on('server', CHECK);
    expect(ofRegion).toMatch(/job default\/shop .*\n.*allowed_isolation/);
    expect(ofRegion).toMatch(/job default\/shop .*\n.*closes the ports behind the ingress/);
    const ofNode = await run('client', CHECK);
    expect(ofNode).toEqual({ code: 1, output: expect.stringContaining('Tasks of default/shop can fail') });
    expect(ofNode.output).toContain(LINE);
    await on('client', `printf '\\n${LINE}' >> /etc/agent.hcl; ${CHECK}`);
  });

  test.each(AGENTS)('the app keeps running through the upgrade of the %s', async (name) => {
    await restart(name);
    await eventually(async () => expect(await visit('server')).toBe(page));
  });

  test('afterwards, only the region reaches its port', async () => {
    await eventually(async () => expect(await visit('outsider')).toBe(''));
    expect(await visit('server')).toBe(page);
  });

  test('its next release keeps its values', async () => {
    await on('server', `echo >> /run/shared/shop/server.js; steppe deploy /run/shared/shop`);
    await eventually(async () => expect(await visit('server')).not.toBe(page));
    await eventually(async () => expect(await visit('server')).toMatch(/^open /));
    expect([await visit('outsider'), await api('/v1/operator/state/unreadable')]).toEqual(['', []]);
  }, 300_000);
});
