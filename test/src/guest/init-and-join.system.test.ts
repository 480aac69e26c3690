// @needs registry
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { eventually, programOnPath, skipUnless } from '@steppe/testing';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunGuest, Guest } from './guest.js';
import { allowForEmulation, installTarballs, WITHIN_MS } from './steppe-guest.js';

jest.setTimeout(3 * WITHIN_MS);

const isRequested = process.env['STEPPE_TEST_GUEST'] === '1';

const ADDRESS = '10.0.2.15';
const KEYS = '/etc/steppe/server-keys';
const AGENTS = [
  { unit: 'steppe', port: 4646, owner: 'steppe', flags: '' },
  {
    unit: 'steppe-worker',
    port: 4656,
    owner: 'root',
    flags: '-node-id=$(cat /var/lib/steppe-worker/client/client-id)',
  },
];

// The tests build on each other, because a boot takes long.
skipUnless(
  describe,
  isRequested,
  'STEPPE_TEST_GUEST is not set',
)('init and join with -systemd, on Debian', () => {
  let guest: Guest;
  let joinArguments = '';
  beforeAll(async () => {
    const etcd = programOnPath('etcd');
    if (!canRunGuest() || etcd === undefined)
      throw new Error('the guest needs root on x86-64, qemu-system-x86, debootstrap, e2fsprogs and etcd');
    guest = new Guest((prefix) => {
      installTarballs(prefix);
      copyFileSync(etcd, join(prefix, 'bin', 'etcd'));
    });
    await guest.boot();
    await allowForEmulation(guest);
    await guest.run(`until ip address | grep -qF ${ADDRESS}; do sleep 1; done`);
  });
  afterAll(() => (guest as Guest | undefined)?.delete());

  const show = (units: string, property: string) => guest.run(`systemctl show --value -p ${property} ${units}`);
  /** Expects the name `localhost`, because the certificate of a client never has the address of a server. */
  const curl = (port: number, path: string): string => `curl -sS --fail-with-body --cacert ${KEYS}/ca.pem \
    -H "X-Nomad-Token: $(cat ${KEYS}/management.token)" --connect-to ::${ADDRESS}: https://localhost:${port}${path}`;
  /** Emulation can exceed the time that the commands wait. They then ask to be repeated. */
  const setUp = (command: string): Promise<string> =>
    guest.run(command).catch((error: unknown) => {
      if (!String(error).includes('is running, but not ready after')) throw error;
      return guest.run(command);
    });
  const joinAsClient = () => setUp(`steppe-worker join -http-port=4656 ${joinArguments}`);

  async function expectBothBack(): Promise<void> {
    for (const { unit, port } of AGENTS) {
      await eventually(WITHIN_MS, () => guest.run(`sleep 2; ${curl(port, '/v1/agent/health')}`));
      expect([await show(unit, 'ActiveState'), await show(unit, 'NRestarts')]).toEqual(['active', '0']);
    }
    await eventually(WITHIN_MS, async () => {
      expect(JSON.parse(await guest.run(`sleep 2; ${curl(4646, '/v1/nodes')}`))).toMatchObject([{ Status: 'ready' }]);
    });
    expect(await guest.run('journalctl -o cat _PID=1')).not.toMatch(/steppe.*(timed out|Failed with result)/);
  }

  test('init starts a server, which the command line can use at once', async () => {
    const printed = await setUp('steppe init -systemd');
    joinArguments = /steppe join (-systemd \S+ steppe1-client-\S+)/.exec(printed)?.[1] ?? '';
    expect(joinArguments).toContain(`${ADDRESS}:4646`);
    expect(await guest.run('steppe status')).toBe('No running jobs');
  });

  test('the server and its etcd run as the user steppe, who cannot read the management token', async () => {
    const users = await guest.run('ps -o user= -p $(systemctl show --value -p MainPID steppe) -C etcd');
    expect(users.split('\n')).toEqual(['steppe', 'steppe']);
    await guest.run(`runuser -u steppe -- cat ${KEYS}/key.pem >/dev/null`);
    for (const file of [`${KEYS}/management.token`, '/root/.config/steppe/connection.json']) {
      await expect(guest.run(`runuser -u steppe -- cat ${file}`)).rejects.toThrow('Permission denied');
    }
  });

  test('the printed command adds a client agent', async () => {
    expect(await joinAsClient()).toContain('The client guest is ready.');
    expect(await show('steppe-tasks', 'ActiveState')).toBe('active');
    await expectBothBack();
  });

  test.each(AGENTS)('the agent in $unit renews its certificate', async ({ unit, port, owner, flags }) => {
    const file = `/var/lib/${unit}/agent-cert.pem`;
    const read = async () => (await guest.run(`cat ${file}`)).replaceAll('\n', '');
    const before = await read();
    expect(await guest.run(`steppe tls cert renew ${flags}`)).toContain('Certificate renewed');
    const after = await read();
    expect(after).not.toBe(before);
    expect(await guest.run(`stat -c %U ${file}`)).toBe(owner);
    const served = await guest.run(`${curl(port, '/v1/agent/health')} -o /dev/null -w '%{certs}'`);
    expect(served.replaceAll('\n', '')).toContain(after);
  });

  test('repeating the commands changes nothing', async () => {
    const state = () =>
      guest.run(`find /etc/steppe /etc/systemd/system /etc/passwd /root/.config/steppe /var/lib/steppe*/*.pem \
        ! -type d -printf '%p %u:%g %m %C@\\n' | sort
        systemctl show -p MainPID steppe steppe-worker steppe-tasks; pgrep -x etcd`);
    const before = await state();
    expect(await guest.run('steppe init -systemd')).toContain('already set up');
    expect(await joinAsClient()).toContain('already joined');
    expect(await state()).toBe(before);
  });

  test('both agents come back after a restart', async () => {
    await guest.run('systemctl restart steppe steppe-worker');
    await expectBothBack();
  });

  test('both agents come back after a reboot', async () => {
    await guest.reboot();
    await expectBothBack();
    expect(await guest.run('steppe status')).toBe('No running jobs');
  });
});
