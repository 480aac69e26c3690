import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, RecordingLogger, skipUnless } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canCreateNetworks, hasProgram, inside, NetworkMachine } from '../../testing/network-machine.js';
import { NamespaceNetworks } from '../namespace-networks.js';

const BRIDGE = { name: 'nomad-b', subnet: '172.26.72.0/21', gateway: '172.26.72.1' };
const PORTS = [{ label: 'http', value: 5_000, to: 80, hostIp: '' }];
const request = (allocId: string) =>
  ({ allocId, nodeId: 'n', mode: 'bridge', hostname: '', ports: PORTS, bridge: BRIDGE }) as const;

const busConfig = (address: string): string => `<busconfig>
<listen>${address}</listen>
<policy context="default">
<allow user="*"/><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/>
</policy>
</busconfig>`;

const isPossible = canCreateNetworks() && hasProgram('busybox') && hasProgram('iptables-nft');
skipUnless(
  describe,
  isPossible,
  'needs root, ip, nft, iptables and busybox',
)('groups behind a firewall', () => {
  let machine: NetworkMachine;
  let logger: RecordingLogger;
  let networks: NamespaceNetworks;
  let web: string;
  let directory: string;
  const blocking = () =>
    logger.lines.filter(({ message }) => message.includes('firewall') && !message.includes('opened'));
  const opened = () => logger.lines.filter(({ message }) => message.includes('opened'));

  async function expectTraffic(): Promise<void> {
    await networks.reconcile();
    await networks.reconcile();
    expect(blocking()).toEqual([]);
    await machine.reach(machine.outside, '10.99.0.5:5000');
    await machine.reach(web, '10.99.0.9');
  }

  beforeEach(async () => {
    directory = createTempDirectory();
    machine = await new NetworkMachine().start();
    logger = new RecordingLogger();
    networks = new NamespaceNetworks({ run: machine.run, logger });
    web = machine.allocId();
    await networks.create(request(web));
    await Promise.all([machine.serve(web), machine.serve(machine.outside)]);
  });
  afterEach(async () => {
    delete process.env['DBUS_SYSTEM_BUS_ADDRESS'];
    await machine.stop();
  });

  test.each(['iptables-nft', 'iptables-legacy'])('pass the catch-all rules of %s, and no others', async (iptables) => {
    const add = (...rules: readonly string[]) => machine.sh(rules.map((rule) => `${iptables} ${rule}`).join('\n'));
    await add('-A FORWARD -p tcp --dport 25 -j DROP', '-P FORWARD DROP');
    await expectTraffic();
    await add('-I FORWARD 2 -j REJECT');
    await expectTraffic();
    await add('-N DOCKER-USER', '-A DOCKER-USER -p tcp -j REJECT', '-I FORWARD 2 -j DOCKER-USER');
    await expectTraffic();
    expect(opened()).toHaveLength(3);
    await expect(machine.sh(`${iptables} -S FORWARD 1`)).resolves.toContain('--dport 25');
    expect((await machine.sh(`${iptables} -S`)).match(/steppe:nomad-b/g)).toHaveLength(2);

    await inside(machine.outside)('ip', ['route', 'add', BRIDGE.subnet, 'via', '10.99.0.5']);
    await expect(machine.fetch(machine.outside, '172.26.72.2')).rejects.toThrow('refused');

    await add('-I FORWARD -i nomad-b -o m0 -j REJECT');
    await networks.reconcile();
    expect(blocking()).toMatchObject([{ level: 'warn', fields: { chain: `${iptables} FORWARD` } }]);
  });

  test('get one warning about a chain of another table, with a remedy that works', async () => {
    await machine.run(
      'nft',
      ['-f', '-'],
      `table inet site {
      set trusted { type ifname; elements = { "wg0" }; }
      chain refuse { counter reject with icmpx admin-prohibited; }
      chain forward {
        type filter hook forward priority 10;
        ct state vmap { established : accept, invalid : drop }
        iifname @trusted accept
        meta nfproto ipv4 jump refuse
      }
    }`,
    );
    await networks.reconcile();
    await machine.sh('ip address add 10.99.0.6/24 dev m0');
    await networks.reconcile();
    expect(blocking()).toMatchObject([{ level: 'warn', fields: { chain: 'inet site refuse' } }]);
    for (const [, rule = ''] of String(blocking()[0]?.fields['remedy']).matchAll(/'(.*?)'/g)) {
      await machine.run('nft', [`insert rule inet site forward ${rule}`]);
    }
    logger.lines.length = 0;
    await expectTraffic();
    await new NamespaceNetworks({ run: machine.run, logger }).create(request(web));
    expect(blocking()).toEqual([]);
  });

  skipUnless(
    test,
    hasProgram('ufw'),
    'ufw is not installed',
  )('pass ufw', async () => {
    const script = `cp -a /etc/ufw ${directory}; mount --bind ${directory}/ufw /etc/ufw; mount -t tmpfs tmpfs /run
      ufw --force enable`;
    await machine.run('unshare', ['--mount', 'sh', '-ec', script]);
    await expectTraffic();
    expect(opened()).toHaveLength(1);
  });

  skipUnless(
    test,
    hasProgram('firewalld') && hasProgram('dbus-daemon'),
    'firewalld is not installed',
  )('pass firewalld, unless the bridge has a zone that blocks them', async () => {
    const bus = `unix:path=${directory}/bus`;
    process.env['DBUS_SYSTEM_BUS_ADDRESS'] = bus;
    writeFileSync(join(directory, 'bus.conf'), busConfig(bus));
    writeFileSync(join(directory, 'firewalld.conf'), 'DefaultZone=public\nFirewallBackend=nftables\n');
    const command = (args: string) => machine.sh(`DBUS_SYSTEM_BUS_ADDRESS=${bus} firewall-cmd ${args}`);
    machine.spawn(machine.name, ['dbus-daemon', '--nofork', `--config-file=${directory}/bus.conf`]);
    await eventually(() => machine.sh(`test -S ${directory}/bus`));
    const daemon = `mount -t tmpfs tmpfs /run; export DBUS_SYSTEM_BUS_ADDRESS=${bus}
        exec firewalld --nofork --nopid --system-config ${directory} --log-file ${directory}/log`;
    machine.spawn(machine.name, ['unshare', '--mount', 'sh', '-ec', daemon]);
    await eventually(() => machine.sh('nft list chain inet firewalld filter_FORWARD'));
    await eventually(() => command('--state'));
    await expect(machine.fetch(web, '10.99.0.9')).rejects.toThrow('connect');
    await expectTraffic();
    expect(opened()).toMatchObject([{ fields: { firewalld_zone: 'trusted' } }]);

    await command('--zone=trusted --remove-interface=nomad-b');
    await expectTraffic();
    await command('--reload');
    await expectTraffic();

    await command('--zone=block --change-interface=nomad-b');
    await networks.reconcile();
    expect(blocking()).toMatchObject([{ fields: { chain: expect.stringContaining('inet firewalld') } }]);
  });
});
