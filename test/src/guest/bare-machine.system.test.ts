// @needs registry
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { createTempDirectory, eventually, freePort, Program, skipUnless, writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { copySteppe, mirrorOfOwnNode, NEXT_VERSION } from '../machine/workstation.js';
import { canRunGuest, Guest } from './guest.js';
import { allowForEmulation, WITHIN_MS } from './steppe-guest.js';

jest.setTimeout(6 * WITHIN_MS);

const DEBIAN = { name: 'deb.debian.org', inGuest: '10.0.2.100' };
const PASSWORD = 'a $ecret';
const FILES = {
  'relay.cjs': `process.stdin.pipe(require('net').connect(80, '${DEBIAN.name}')).pipe(process.stdout);`,
  'app/package.json': JSON.stringify({ name: 'hello', scripts: { start: 'node server.js' } }),
  'app/server.js': `const id = Math.random();
    require('http').createServer((_, response) => response.end(id + ' ' + process.execPath)).listen(process.env.PORT);`,
};

// The tests build on each other, because a boot takes long.
skipUnless(
  describe,
  process.env['STEPPE_TEST_GUEST'] === '1',
  'STEPPE_TEST_GUEST is not set',
)('a Debian machine with only systemd and sshd', () => {
  const home = writeFiles(createTempDirectory(), FILES);
  const ssh = [`IdentityFile=${home}/key`, `UserKnownHostsFile=${home}/known`, 'ConnectTimeout=600'].map(
    (option) => `-ssh-option=${option}`,
  );
  let guest: Guest;
  let [program, mirror, appAddress] = ['', '', ''];
  let [sshPort, httpPort] = [0, 0];

  beforeAll(async () => {
    if (!canRunGuest()) throw new Error('the guest needs root on x86-64, qemu-system-x86, debootstrap and e2fsprogs');
    [sshPort, httpPort] = [await freePort(), await freePort()];
    [program, mirror] = [copySteppe(join(home, 'this')), mirrorOfOwnNode()];
    const forwards = [
      `hostfwd=tcp:127.0.0.1:${sshPort}-:22`,
      `hostfwd=tcp:127.0.0.1:${httpPort}-:${httpPort}`,
      `guestfwd=tcp:${DEBIAN.inGuest}:80-cmd:${process.execPath} ${home}/relay.cjs`,
    ];
    guest = new Guest(undefined, { packages: ['openssh-server'], forwards });
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(home, 'key')]);
    await guest.boot();
    await allowForEmulation(guest);
    const hostKey = await guest.run(`mkdir -p /root/.ssh
      echo '${readFileSync(join(home, 'key.pub'), 'utf8')}' >/root/.ssh/authorized_keys
      echo ${DEBIAN.inGuest} ${DEBIAN.name} >>/etc/hosts
      echo 'Acquire::Languages "none"; Acquire::EnableSrvRecords "false";' >/etc/apt/apt.conf.d/quick
      systemctl start ssh systemd-networkd-wait-online
      cat /etc/ssh/ssh_host_ed25519_key.pub`);
    writeFiles(home, { known: `[127.0.0.1]:${sshPort} ${hostKey}\n` });
  });
  afterAll(() => (guest as Guest | undefined)?.delete());

  async function steppe(...args: readonly string[]): Promise<string> {
    const own = { XDG_CONFIG_HOME: home, XDG_CACHE_HOME: home, NODE_PATH: undefined };
    const environment = { ...own, STEPPE_NODE_MIRROR: mirror, STEPPE_SUDO_PASSWORD: PASSWORD };
    const run = new Program(program, args, { cwd: join(home, 'app'), environment });
    if ((await run.exit) === 0) return run.output;
    // Emulation can exceed the time that the commands wait. They then ask to be repeated.
    if (run.output.includes('is running, but not ready after')) return run.output + (await steppe(...args));
    throw new Error(`steppe ${args.join(' ')}\n${run.output}`);
  }

  /** The guest has no curl. */
  const askApp = (): Promise<string> =>
    guest.run(String.raw`sleep 2; exec 3<>/dev/tcp/${appAddress}; printf 'GET / HTTP/1.0\r\n\r\n' >&3; tail -n 1 <&3`);

  test('becomes a cluster, for root without sudo', async () => {
    expect(await guest.run('command -v node sudo etcd curl || true')).toBe('');
    const network = ['-address=127.0.0.1', '-bind=0.0.0.0', `-http-port=${httpPort}`];
    const output = await steppe('machine', 'add', ...ssh, ...network, '-client', `root@127.0.0.1:${sshPort}`);
    expect(output).toContain('Downloading @lmdb/lmdb-linux-x64');
    expect(output).not.toContain('steppe1-');
    expect(await guest.run('systemctl is-active etcd || true')).toBe('inactive');
    await guest.run(
      `cd /usr/local/lib/steppe/current/steppe; node -e 'require("@lmdb/lmdb-linux-x64/node.napi.glibc.node")'`,
    );
  });

  test('runs a deployed app', async () => {
    await steppe('deploy', '-heartbeat=10m', '-healthy-deadline=20m');
    appAddress = (
      await steppe('service', 'info', '-t', '{{ range . }}{{ .Address }}/{{ .Port }}{{ end }}', 'hello')
    ).trim();
    expect(await askApp()).toContain('/usr/local/lib/steppe/versions/');
  });

  test('is upgraded by a user whose sudo needs a password, while the app keeps running', async () => {
    await guest.run(`apt-get install -y sudo; useradd -m -G sudo ann; echo 'ann:${PASSWORD}' | chpasswd
      cp -r /root/.ssh /home/ann; chown -R ann /home/ann`);
    const before = await askApp();
    program = copySteppe(join(home, 'next'), NEXT_VERSION);
    const output = await steppe('machine', 'upgrade', ...ssh, `ann@127.0.0.1:${sshPort}`);
    for (const role of ['server', 'client'])
      expect(output).toContain(`The ${role} guest is ready, with version ${NEXT_VERSION}.`);
    expect(await askApp()).toBe(before);
    expect(await guest.run('journalctl --no-pager')).not.toContain(PASSWORD);
  });

  test('runs the app from the new version after a reboot', async () => {
    await guest.reboot();
    expect(await eventually(WITHIN_MS, askApp)).toContain(`/versions/${NEXT_VERSION}_`);
    await eventually(WITHIN_MS, async () => expect(await steppe('node', 'status')).toContain('ready'));
  });

  test('leaves, and stops the unit of its tasks', async () => {
    await guest.run('steppe leave -last-server -deadline=1s');
    expect(await guest.run('systemctl is-active steppe-tasks || true')).toBe('inactive');
  });
});
