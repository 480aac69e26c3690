import { expect, test } from '@jest/globals';
import { planIptables } from './iptables-rules.js';
import { trafficOf } from './rule-set.js';

const TRAFFIC = trafficOf({ name: 'br', subnet: '172.26.72.0/21', gateway: '172.26.72.1' }, 'eth0', true);
const plan = (lines: readonly string[], isOfEngine = false) =>
  planIptables(['-P FORWARD ACCEPT', ...lines].join('\n'), 'br', TRAFFIC, isOfEngine);
const places = (lines: readonly string[]) => plan(lines).commands.map((line) => line.split(' ', 4).join(' '));

test.each([
  [[]],
  [['-A FORWARD -p tcp -m tcp --dport 25 -j REJECT --reject-with tcp-reset']],
  [['-A FORWARD -m conntrack --ctstate INVALID -j DROP', '-A FORWARD -j LOG --log-prefix "-j DROP"']],
  [['-A FORWARD -o virbr0 -j REJECT', '-A FORWARD -d 192.0.2.0/24 -j DROP']],
  [['-A FORWARD -i b+ -j ACCEPT', '-A FORWARD -d 172.16.0.0/12 -j ACCEPT', '-A FORWARD -j DROP']],
  [['-N own', '-A FORWARD -g own', '-A FORWARD -j DROP', '-A own -j RETURN']],
])('changes nothing if groups can pass: %j', (lines) => {
  expect(plan(lines)).toEqual({ commands: [], opened: [], blocking: [] });
});

test('accepts each direction where it is blocked', () => {
  const rules = ['-A FORWARD -m state --state RELATED,ESTABLISHED -j ACCEPT', '-A FORWARD -j DROP'];
  expect(places(rules)).toEqual(['-I FORWARD 2 -i', '-I FORWARD 2 -o']);
  expect(places(['-A FORWARD -i br -j ACCEPT', ...rules])).toEqual(['-I FORWARD 3 -o']);
});

test('adds nothing to a chain that packets for the node may also reach', () => {
  const rules = ['-N refuse', '-A FORWARD -m comment --comment "the rest" -j refuse', '-A refuse -j REJECT'];
  expect(places(rules)).toEqual(['-I FORWARD 1 -i', '-I FORWARD 1 -o']);
});

test('does not override a rule about interfaces or addresses', () => {
  const rules = ['-N DOCKER-USER', '-A FORWARD -j DOCKER-USER', '-A DOCKER-USER ! -s 192.0.2.0/24 -i eth0 -j DROP'];
  expect(plan(rules)).toEqual({ commands: [], opened: [], blocking: ['DOCKER-USER'] });
});

test('leaves a bridge to the engine that has rules for it', () => {
  expect(plan(['-A FORWARD -i br -j ACCEPT', '-A FORWARD -j DROP'], true).commands).toEqual([]);
  expect(plan(['-A FORWARD -j DROP'], true).opened).toEqual(['FORWARD']);
});
