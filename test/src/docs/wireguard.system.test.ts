// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { existsSync } from 'node:fs';
import { PageReader } from './page-reader.js';
import { readSteps } from './page-steps.js';
import { TestHosts, whyNoSshHosts } from './test-hosts.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);
const steps = readSteps('docs/operating/closed-ports.md').filter(({ heading }) => heading.endsWith('WireGuard'));
const missing = ['/usr/bin/wg-quick', '/usr/bin/wireguard-go', '/usr/sbin/nft', '/dev/net/tun'].find(
  (path) => !existsSync(path),
);
const reason = missing === undefined ? whyNoSshHosts() : `${missing} is missing`;

const JOB = `job "web" {
  group "web" {
    network {
      port "http" {
        static = 8080
      }
    }
    service {
      provider = "nomad"
      name     = "web"
      port     = "http"
    }
    task "web" {
      driver = "exec"
      config {
        command = "/usr/bin/env"
        args    = ["node", "-e", "http.createServer((_, reply) => reply.end('hello')).listen(8080, process.env.NOMAD_IP_http)"]
      }
    }
  }
}`;

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('a cluster over WireGuard', () => {
  beforeAll(async () => {
    await hosts.create({ workstation: '203.0.113.2', server: '203.0.113.11', client: '203.0.113.21' });
    await hosts.startSsh();
    await reader.on(
      'workstation',
      `ln -s /run/shared/server/main.mjs /usr/local/bin/steppe; echo "* $(cat /run/shared/key.pub)" > ~/.ssh/known_hosts`,
    );
  });
  afterAll(() => hosts.remove());

  test('is built by the page', async () => {
    await reader.follow(steps.slice(0, 1));
    const keyOf = async (name: string): Promise<string> =>
      (await reader.on(name, 'wg pubkey < /etc/wireguard/wg0.key')).trim();
    const [server, client] = [await keyOf('server'), await keyOf('client')];
    await reader.follow(
      steps.slice(1).map((step) => ({
        ...step,
        commands: step.commands.map(({ line, output }) => ({
          line: line.replace('SERVER_KEY', server).replace('CLIENT_KEY', client),
          output,
        })),
      })),
    );
  });

  test('serves its tasks in the tunnel, and closes its ports outside', async () => {
    await reader.on('workstation', `cat > web.nomad <<'END'\n${JOB}\nEND\nsteppe job run -detach web.nomad`);
    await reader.on('workstation', `steppe service info -t '{{ range . }}{{ .Address }}{{ end }}' web`, '10.9.0.21');
    await reader.on('server', 'curl -fsS http://10.9.0.21:8080/', 'hello');
    for (const place of ['11/4647', '11/4648', '11/4649', '21/4646', '21/8080'])
      await reader.refused('workstation', `timeout 5 bash -c ': </dev/tcp/203.0.113.${place}'`);
    const report = await reader.on('workstation', 'steppe doctor -json || true');
    expect(report).toContain('These ports are not private: http of default/web.');
    expect(report).not.toMatch(/TRAFFIC_UNENCRYPTED|AGENT_PORTS_OPEN/);
  });
});
