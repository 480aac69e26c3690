import { expect, test } from '@jest/globals';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { PortFilter } from './port-filter.js';

function createFilter(outputs: Readonly<Record<string, string>> = {}) {
  const scripts: string[] = [];
  const run = async (program: string, _: readonly string[], input?: string): Promise<string> => {
    if (input !== undefined) scripts.push(input);
    return outputs[program] ?? '';
  };
  const deps = { run, clock: new SimClock(), logger: new RecordingLogger() };
  const added = (): readonly string[] => scripts.at(-1)?.match(/(?<=^add element inet t ).*/gm) ?? [];
  return { filter: new PortFilter({ table: 't', refusal: 'drop' }, deps), scripts, added };
}

test('only single addresses of machines reach nft', async () => {
  const { filter, added } = createFilter();
  const invalid = [
    '',
    '10.0.0.0/8',
    '10.0.0.1 }',
    '10.0.0.1\n',
    'example.com',
    '010.0.0.1',
    'fd00::1%a }',
    '::1.2.3.4',
  ];
  const ofNoMachine = ['0.0.0.0', '::', '127.0.0.1', '::ffff:7f00:1', '169.254.1.1', 'fe80::1', '224.0.0.1'];
  await filter.apply({ tcp: [], udp: [], admitted: [...invalid, ...ofNoMachine, '::ffff:10.0.0.2', 'FD00:0::2'] });
  expect(added()).toEqual(['admitted4 { 10.0.0.2 }', 'admitted6 { fd00::2 }']);
});

test('the addresses of tasks are filtered, although they are not local', async () => {
  const { filter, scripts, added } = createFilter();
  const inner = ['172.26.64.2', 'fd00::2'].map((address) => ({ address, port: 80 }));
  await filter.apply({ tcp: [], udp: [], admitted: [], inner });
  expect(added()).toEqual(['inner4 { 172.26.64.2 . 80 }', 'inner6 { fd00::2 . 80 }']);
  expect(scripts[0]).toContain('ip daddr . udp dport @inner4 ct state new jump outsiders');
});

test('no port of SSH is covered', async () => {
  const { filter, added } = createFilter({
    ss: 'LISTEN 0 128 [::]:2201 [::]:* users:(("sshd",pid=7,fd=4))\nLISTEN 0 511 *:8080 *:* users:(("node",pid=8,fd=9))',
    sshd: 'port 2202\nlistenaddress [::]:2202\n',
    systemctl: 'Listen=[::]:2203 (Stream)\n',
  });
  await filter.apply({ tcp: [22, 2201, 2202, 2203, 8080], udp: [], admitted: [] });
  expect(added()).toEqual(['tcp_ports { 8080 }']);
});

test('a bridge with a network card is not taken for that of containers', async () => {
  const link = (ifindex: number, ifname: string, info_kind: string, master = '') => ({
    ifindex,
    ifname,
    master,
    linkinfo: { info_kind },
  });
  const links = [
    link(2, 'lan', 'bridge'),
    link(3, 'card', '', 'lan'),
    link(4, 'own', 'bridge'),
    link(5, 'v', 'veth', 'own'),
  ];
  const { filter, added } = createFilter({ ip: JSON.stringify(links) });
  await filter.apply({ tcp: [], udp: [], admitted: [] });
  expect(added()).toEqual(['uplinks { 2 }']);
});

test('a change writes only what differs', async () => {
  const { filter, scripts } = createFilter();
  await filter.apply({ tcp: [80], udp: [], admitted: ['10.0.0.1', '10.0.0.2'] });
  await filter.apply({ tcp: [80], udp: [], admitted: ['10.0.0.2', '10.0.0.3'] });
  expect(scripts[1]).toBe('delete element inet t admitted4 { 10.0.0.1 }\nadd element inet t admitted4 { 10.0.0.3 }');
});
