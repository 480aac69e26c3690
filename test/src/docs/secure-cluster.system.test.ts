// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { ADDRESSES, PageReader } from './page-reader.js';
import { readSteps } from './page-steps.js';
import { TestHosts, whyNoSshHosts } from './test-hosts.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);

/** The tutorial, with certificates that are renewed every half minute. */
const tutorial = readSteps('docs/start/secure-cluster.md').map((step) => ({
  ...step,
  commands: step.commands.map(({ line, output }) => ({
    line: line.replace('-new-cluster', '$& -certificate-ttl=1m'),
    output,
  })),
}));
const loss = tutorial.findIndex(({ heading }) => heading.endsWith('Lose a server'));

/** Sends requests to the shop, and through each agent to the leader, until `~/stop` exists. Clients refuse the workstation. */
const LOAD = `
  token=$(cat /etc/steppe/server-keys/management.token)
  shop=$(steppe service info -t '{{ range . }}{{ .Address }}:{{ .Port }}{{ end }}' proxy)
  curl -fsS --retry 120 --retry-delay 1 --retry-all-errors -o /dev/null http://$shop/
  request() { curl -sS -o /dev/null -w '%{http_code}\\n' "$@" || true; }
  (until [ -e ~/stop ]; do
    request http://$shop/
    for agent in server:11 server:12 server:13 client:21 client:22; do
      name=\${agent%:*}.global.nomad
      request --cacert /etc/steppe/server-keys/ca.pem --resolve $name:4646:10.0.0.\${agent#*:} -H "X-Nomad-Token: $token" https://$name:4646/v1/jobs
    done
    sleep 0.2
  done; touch ~/stopped) > ~/load 2>&1 &`;

/** Waits until agents present other certificates than they do now. @param agents - the last parts of their addresses */
async function untilRenewed(...agents: readonly number[]): Promise<void> {
  const serialOf = (agent: number): Promise<string> =>
    reader.on(
      'server-2',
      `{ openssl s_client -connect 10.0.0.${agent}:4646 </dev/null 2>/dev/null || true; } | openssl x509 -noout -serial`,
    );
  const before = new Map<number, string>();
  for (const agent of agents) before.set(agent, await serialOf(agent));
  for (const [agent, serial] of before) {
    await eventually(async () => {
      await reader.on('workstation', 'sleep 0.5');
      expect(await serialOf(agent)).not.toBe(serial);
    });
  }
}

const nodeNames = `steppe node status -t '{{ range . }}{{ .Name }} {{ .Status }}{{ "\\n" }}{{ end }}'`;
const reason = whyNoSshHosts();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('a cluster made with machine add', () => {
  beforeAll(async () => {
    await hosts.create({ ...ADDRESSES, spare: '10.0.0.30' });
    await hosts.startSsh();
    await reader.on('workstation', 'mkdir ~/steppe');
    await reader.on('spare', 'ln -s /run/shared/server/main.mjs /usr/local/bin/steppe');
  });
  afterAll(() => hosts.remove());

  test('is built by the tutorial, and runs its job', async () => {
    await reader.follow(tutorial.slice(0, loss));
    await reader.on(
      'server-1',
      'curl -fsS --cacert /etc/steppe/server-keys/ca.pem https://10.0.0.11:4646/ui/',
      '<!doctype html>',
    );
    await reader.refused('each server', "grep -E '^ *bootstrap_expect' /etc/steppe/server.hcl");
    await reader.on('each client', 'ls /etc/steppe/worker-keys | xargs', 'ca.pem key.pem setup.json');
  });

  test('runs the shop without a failed request while all certificates are renewed', async () => {
    const settings = `node_class = "'$([ $HOSTNAME = client-1 ] && echo main || echo web)'" meta { examples = "/run/shared/examples" }`;
    await reader.on(
      'each client',
      `sed -i -e '$a plugin "node" { config { allowed_isolation = ["process"] } }' -e '/^client {/a ${settings}' /etc/steppe/worker.hcl; systemctl restart steppe-worker`,
    );
    await reader.on('server-1', 'steppe var put -force nomad/jobs/shop password=secret');
    await Promise.all([
      reader.on('server-1', 'steppe job run /run/shared/examples/shop/shop.hcl'),
      reader.on('workstation', 'steppe job run /run/shared/examples/shop/proxy.hcl'),
    ]);
    await reader.on('server-1', LOAD);
    await untilRenewed(11, 12, 13, 21, 22);
    await reader.on('server-1', 'touch ~/stop; until [ -e ~/stopped ]; do sleep 0.1; done');
    expect(await reader.on('server-1', 'sort -u ~/load')).toBe('200\n');
  });

  test('refuses expired, revoked and wrong-role tokens, and leaves no files', async () => {
    const join = (flags = ''): Promise<string> =>
      reader.refused('spare', `steppe join ${flags} 10.0.0.12 CLIENT_TOKEN`);
    await reader.on('server-1', 'steppe join-token create; steppe join-token create -role=server');
    await reader.on('server-1', 'steppe join-token revoke CLIENT_TOKEN');
    await eventually(async () => expect(await join('-no-start')).toMatch(/revoked/));
    await reader.on('server-1', 'steppe join-token create -ttl=1s; sleep 1');
    expect(await join()).toMatch(/expired/);
    await reader.on('server-1', 'steppe join-token create');
    expect(await join('-server')).toContain('The token is for a client, not a server.');
    // The text of a token only claims a role.
    const asServer =
      't=$(echo CLIENT_TOKEN | sed "s/client/server/; s/-....$//"); t=$t-$(printf $t | sha256sum | cut -c1-4)';
    await reader.on('spare', asServer);
    expect(await reader.refused('spare', 'steppe join 10.0.0.12 $t')).toMatch(/refused this machine: .*client/);
    expect(await reader.refused('client-1', '/run/shared/worker/main.mjs join 10.0.0.12 SERVER_TOKEN')).toContain(
      'can only be a client',
    );
    await reader.on('spare', 'test ! -e /etc/steppe -a ! -e /var/lib/steppe -a ! -e /var/lib/steppe-worker');
  });

  test('sends no token to a client agent, or to a server with another CA', async () => {
    expect(await reader.refused('server-2', 'steppe join -dir=/root/second 10.0.0.21 SERVER_TOKEN')).toContain(
      '10.0.0.21:4646',
    );
    await reader.on('spare', 'HOME=/root/other steppe init -dir=/root/other -http-port=5646 > /dev/null');
    expect(await reader.refused('spare', 'steppe join 10.0.0.30:5646 CLIENT_TOKEN')).toContain(
      'has another CA than the one that the token pins',
    );
    await reader.on('spare', 'kill -9 $(cat /root/other/server-data/agent.pid)');
  });

  test('admits machines and renews certificates without its first server, which can return', async () => {
    await reader.follow(tutorial.slice(loss, -1));
    await reader.on('workstation', 'steppe join-token create');
    await Promise.all([
      untilRenewed(12, 13, 21, 22),
      reader.on('spare', 'echo CLIENT_TOKEN | steppe join https://10.0.0.13:4646 -'),
    ]);
    await reader.on('workstation', nodeNames, 'client-1 ready', 'client-2 ready', 'spare ready');
    await reader.boot('server-1');
    await reader.follow(tutorial.slice(-1));
  });

  test('is rebuilt from a snapshot and the keys of a server', async () => {
    await reader.on('server-1', 'steppe operator snapshot save backup.snap');
    await reader.on('each server', 'systemctl poweroff');
    await reader.powerOn('server-1');
    await reader.on('server-1', 'mkdir backup; mv /etc/steppe/* /var/lib/steppe backup');
    await reader.on('server-1', 'steppe init -systemd -keys-from=backup/server-keys');
    await reader.on('server-1', 'steppe operator snapshot restore backup.snap', 'Snapshot Restored');
    await reader.on('server-1', 'steppe var get -item=password nomad/jobs/shop', 'secret');
    await reader.on('server-1', 'steppe join-token create');
    await reader.on(
      'client-1',
      ': > /var/lib/steppe-worker/agent-cert.pem; steppe-worker join 10.0.0.11 CLIENT_TOKEN',
      'The client client-1 is ready.',
    );
    // The client may have dropped this address from its list while the first server was lost.
    await reader.on('client-1', 'systemctl restart steppe-worker');
    await reader.on('server-1', 'steppe alloc fs -job proxy');
  });
});
