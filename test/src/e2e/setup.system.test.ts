// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { PageReader } from '../docs/page-reader.js';
import { TestHosts, whyNoHosts } from '../docs/test-hosts.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);
const run = (line: string, ...output: readonly string[]): Promise<string> => reader.on('alder', line, ...output);
const refused = (line: string): Promise<string> => reader.refused('alder', line);

/** Makes a process kill itself at its nth rename or link. */
const KILLER = `
  const fs = require('fs');
  let left = Number(process.env.KILL_AT);
  for (const name of ['renameSync', 'linkSync']) {
    const original = fs[name];
    fs[name] = (...args) => (--left === 0 ? process.kill(process.pid, 'SIGKILL') : original(...args));
  }
  require('module').syncBuiltinESMExports();`;

const reason = whyNoHosts();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('steppe init', () => {
  beforeAll(async () => {
    await hosts.create({ alder: '10.0.0.11' });
    await run('ln -s /run/shared/server/main.mjs /usr/local/bin/steppe; useradd -m -d /var/lib/ann ann');
  });
  afterAll(() => hosts.remove());

  test('reports all problems at once, and changes nothing', async () => {
    await run(
      'mkdir -p foreign/server-data bin; touch foreign/server.hcl foreign/server-data/x; ln -s $(command -v node) bin',
    );
    const output = await refused(
      'PATH=/root/bin /usr/local/bin/steppe init -dir=foreign -region="a b" -rpc-port=4646 -systemd',
    );
    for (const text of [
      '-region cannot be',
      'server.hcl exists',
      'server-data exists',
      'also that of',
      '-single',
      'Leave out -dir',
    ]) {
      expect(output).toContain(text);
    }
    await run('ls -A foreign | xargs', 'server-data server.hcl');
  });

  test('finishes what killed runs have begun, also for the user of sudo', async () => {
    await run(`cat > killer.cjs <<'EOF'${KILLER}\nEOF`);
    // The first run ends before its keys appear, and each other one a step later than the previous.
    for (const step of [1, 2, 2, 2]) await refused(`KILL_AT=${step} node -r ./killer.cjs /usr/local/bin/steppe init`);
    expect(await run('SUDO_UID=$(id -u ann) SUDO_GID=$(id -g ann) steppe init')).toMatch(
      /steppe join 10.0.0.11:4646 steppe1-server/,
    );
    await run('steppe acl token self');
    expect(await run('cat /var/lib/steppe/agent.log')).not.toContain('Bootstrap mode');
    expect(await run('steppe monitor export -on-disk=true')).toContain('[INFO]');
    expect(await run('steppe operator metrics -format=prometheus')).toContain('nomad_state_backup_age_seconds');
    expect(await refused('steppe acl token create -type=management -ttl=720h')).toContain('token_max_expiration_ttl');
    await run('setpriv --reuid=ann --regid=ann --clear-groups env HOME=/var/lib/ann steppe acl token self');
    await run(
      'stat -c "%U %a" ~ann/.config/steppe/connection.json /etc/steppe/server-keys/management.token',
      'ann 600',
      'root 600',
    );
    expect(await run('find /etc/steppe /var/lib/steppe -name "*.staged" -o -name ".setup-*"')).toBe('');
  });

  test('changes nothing when it is repeated, and refuses other settings', async () => {
    const state =
      'find /etc/steppe ~/.config /var/lib/steppe/agent.pid -type f | sort | xargs sha256sum; steppe join-token list -json';
    const before = await run(state);
    await run('steppe init -region=global -certificate-ttl=2160h', 'The server alder is ready.');
    expect(await refused('steppe init -region=north')).toContain('set up with -region=global, not north');
    expect(await refused('steppe init -dir=second')).toMatch(/4646 \(TCP\) is in use[^]*4648 \(UDP\) is in use/);
    expect(await run(state)).toBe(before);
  });

  test('installs no unit for a program that another user can replace', async () => {
    const init = 'node /var/lib/theirs/server/main.mjs init -systemd -client';
    await run('install -d -o ann /var/lib/theirs; cp -r /run/shared/server /var/lib/theirs');
    expect(await refused(init)).toMatch(/another user \(\d+\) owns \/var\/lib\/theirs\./);
    await run('chown root /var/lib/theirs; chmod g+w /var/lib/theirs');
    expect(await refused(init)).toContain('users other than root can write to /var/lib/theirs.');
    await run('rm -r /var/lib/theirs; test ! -e /etc/systemd/system/steppe.service');
  });

  test('hands the agent over to systemd, and adds a client', async () => {
    await run('steppe init -systemd -client', 'Stopped the agent in the background.', 'The client alder is ready.');
    await run('stat -c %U /proc/$(cat /run/steppe.pid)', 'steppe');
    await run(`steppe node status -t '{{ range . }}{{ .Status }}{{ end }}'`, 'ready');
    expect(await run('steppe doctor -config=/etc/steppe -timeout=3m -skip=machine.disk,agents.disk')).toContain(
      'OK: 0 critical, 0 warning',
    );
  });

  test('the client has every setting that doctor recommends, and offers only the sandbox of the node driver', async () => {
    const report = JSON.parse(await run('steppe doctor -json -timeout=3m -skip=machine,agents.disk'));
    expect(report.Passed).toContain('security.isolation');
    const node = JSON.parse(await run('steppe node status -json $(steppe node status -quiet)'));
    expect(node.Attributes).toMatchObject({
      'driver.node.isolation': 'sandbox',
      'driver.exec.seccomp': 'strict',
    });
  });

  test('join refuses the name of a live node, and a revoked token unless the node has registered', async () => {
    await run('steppe join-token create -role=client 2>/dev/null | cut -d" " -f3- > ticket');
    const join = 'env HOME=/root/late steppe join -dir=late -http-port=4666 -no-start';
    expect(await refused(`${join} $(cat ticket)`)).toContain('already has the name "alder"');
    await run(`${join} -name=late $(cat ticket)`);
    await run('steppe join-token revoke $(grep -o "steppe1-client-[0-9a-f]*" ticket | cut -d- -f3)');
    expect(await refused(`${join} $(cat ticket)`)).toContain('the join token was revoked');
    expect(await run('env HOME=/root/late steppe join $(cat ticket) 2>&1')).toContain(
      'Continuing with the certificate',
    );
  });

  test('uses the directories of another user, and keeps their connection to another cluster', async () => {
    const output = await run(
      'setpriv --reuid=ann --regid=ann --clear-groups env HOME=/var/lib/ann steppe init -address=127.0.0.2',
    );
    expect(output).toContain('connection.json is for another cluster');
    expect(output).toContain('export NOMAD_ADDR=https://127.0.0.2:4646');
    expect(output).toContain('export NOMAD_TLS_SERVER_NAME=server.');
    await run('test -f ~ann/.config/steppe/server.hcl -a -f ~ann/.local/share/steppe/server/agent.pid');
  });

  test('as root, refuses a directory that another user controls', async () => {
    await run('install -d -o ann /var/lib/ann/theirs; install -d -m 1777 open');
    expect(await refused('steppe init -dir=/var/lib/ann/theirs/new')).toMatch(
      /Another user \(\d+\) owns \/var\/lib\/ann\/theirs/,
    );
    expect(await refused('steppe init -dir=open')).toContain('Every user can write to');
  });

  test('lets nobody else bootstrap ACLs, and no server join a single one', async () => {
    const init = 'env HOME=/root/single steppe init -dir=single -single -address=127.0.0.3';
    // These machines have the bundle without LMDB.
    await run(`${init} -no-start; sed -i 's/state {/& engine = "memory"/' single/server.hcl`);
    await run('(setsid steppe agent -config=single/server.hcl >single.log 2>&1 &)');
    expect(
      await run(
        `until { steppe acl bootstrap -address=https://127.0.0.3:4646 -ca-cert=single/server-keys/ca.pem 2>&1 || true; } | grep 'reserved for\\|Secret ID'; do sleep 0.2; done`,
      ),
    ).toContain('reserved for');
    expect(await run(init)).toContain('To add a client');
    const join = '$(HOME=/root/single steppe join-token create -role=server 2>/dev/null | cut -d" " -f3-)';
    expect(await refused(`steppe join -dir=another -name=b -address=127.0.0.4 ${join}`)).toContain('only one server');
    await run('test ! -e another');
  });

  test('reports an emptied etcd, and only a repeated run bootstraps it again', async () => {
    const steppe = 'env HOME=/root/lost steppe';
    const init = `${steppe} init -dir=lost -address=127.0.0.5`;
    await run(`${init}; ${steppe} var put kept a=1; ${steppe} operator snapshot save lost.snap`);
    await run(`for file in lost/server-data/agent.pid lost/server-data/server/etcd/etcd.pid; do
      pid=$(grep -oE '[0-9]+' $file | sed -n 1p); kill -INT $pid; while [ -e /proc/$pid/exe ]; do sleep 0.1; done; done`);
    await run(`rm -r lost/server-data/server/etcd/data/member lost/server-data/acl-bootstrapped`);
    expect(await refused(`${steppe} start -dir=lost`)).toContain('has lost its state');
    expect(await refused(`${steppe} acl bootstrap`)).toContain('repeat `steppe init`');
    expect(await run(`${steppe} operator api /v1/agent/health`)).toContain('has lost the state');
    expect(await run(`${init} 2>&1`)).toContain('Its management token is valid again');
    await run(`${steppe} operator snapshot restore lost.snap; ${steppe} var get kept`);
  });

  test('shows why an agent has not started', async () => {
    const init = 'steppe init -dir=broken -address=127.0.0.1';
    await run(`${init} -no-start; rm broken/server-keys/state-secret`);
    expect(await refused(init)).toMatch(/The agent has stopped[^]*state-secret/);
  });
});
