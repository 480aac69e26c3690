import { expect, test } from '@jest/globals';
import { implausibleClock, skewedClock } from './clock.js';
import { parseEndpoint } from './endpoint.js';
import { layoutOf } from './layout.js';
import { changedFlags, invalidSettings, settingsOf } from './settings.js';
import { startPlan } from './start-plan.js';
import { unitText, unusablePrograms, withPrograms } from './units.js';

const DEFAULTS = { name: 'alder', address: '10.0.0.11' };

test.each([
  ['alder', 'alder', 4646],
  ['10.0.0.1:80', '10.0.0.1', 80],
  ['fd00::1', 'fd00::1', 4646],
  ['[fd00::1]:80', 'fd00::1', 80],
  ['https://alder.example:443/', 'alder.example', 443],
])('%s is an address', (text, host, port) => {
  expect(parseEndpoint(text, 4646)).toEqual({ host, port });
});

test.each(['', 'http://alder', 'https://alder/v1', 'alder:0', 'alder:65536', '[alder]', 'a"b:1', 'user@alder'])(
  '%j is no address',
  (text) => {
    expect(parseEndpoint(text, 4646)).toBeUndefined();
  },
);

test('root gets the paths of the units, and other users their XDG directories', () => {
  const environment = { HOME: '/home/ann', XDG_DATA_HOME: '/data' };
  expect(layoutOf('client', undefined, { uid: 0, environment })).toMatchObject({
    config: '/etc/steppe/worker.hcl',
    dataDir: '/var/lib/steppe-worker',
  });
  expect(layoutOf('server', undefined, { uid: 1, environment })).toMatchObject({
    config: '/home/ann/.config/steppe/server.hcl',
    dataDir: '/data/steppe/server',
  });
  expect(() => layoutOf('server', '/a"b', { uid: 1, environment })).toThrow('cannot name the directory');
});

test('every invalid flag is a problem', () => {
  const flags = {
    name: 'a"b',
    address: '0.0.0.0',
    'http-port': 0,
    'certificate-ttl': '90d',
    'additional-dnsname': ['server.other.nomad'],
  };
  expect(invalidSettings(settingsOf(flags, DEFAULTS))).toHaveLength(5);
  expect(invalidSettings(settingsOf({ bind: '0.0.0.0' }, DEFAULTS))).toEqual([]);
});

test('a repeated run may leave flags out, but not change them', () => {
  const settings = settingsOf({ region: 'north', 'certificate-ttl': '1h' }, DEFAULTS);
  expect(changedFlags({ 'certificate-ttl': '60m' }, settings, 'file')).toEqual([]);
  expect(changedFlags({ region: 'south', single: true }, settings, 'file')).toHaveLength(2);
});

test('a slow reply is no clock skew', () => {
  expect(skewedClock({ sentMs: 0, serverMs: 50_000, receivedMs: 100_000 })).toEqual([]);
  expect(skewedClock({ sentMs: 0, serverMs: 61_000, receivedMs: 1_000 })[0]?.cause).toContain('60 seconds behind');
  expect(skewedClock({ sentMs: 60_000, serverMs: 0, receivedMs: 61_000 })[0]?.cause).toContain('60 seconds ahead');
  expect(implausibleClock(0)).toHaveLength(1);
});

test('a running agent is stopped only to start its unit', () => {
  const facts = { running: 'background', wantsStart: true, wantsSystemd: false, hasNewCertificate: false } as const;
  expect(startPlan(facts)).toEqual([]);
  expect(startPlan({ ...facts, hasNewCertificate: true })).toEqual(['reload background']);
  expect(startPlan({ ...facts, wantsSystemd: true, wantsStart: false })).toEqual(['install units']);
  expect(startPlan({ ...facts, wantsSystemd: true })).toEqual(['install units', 'stop background', 'start unit']);
});

test('units get the real command line', () => {
  expect(unitText('ExecStop=/usr/local/bin/steppe-worker -stop-tasks', ['/node', '/main.mjs', 'agent'])).toContain(
    '\nExecStop=/node /main.mjs agent -stop-tasks',
  );
});

test.each([
  ['ExecStart=/old/node /old/main.mjs -config=a', 'ExecStart=/new/node /new/main.mjs agent -config=a'],
  ['ExecStop=/old/node --jitless /w/main.mjs -stop-tasks', 'ExecStop=/new/node --jitless /w/main.mjs -stop-tasks'],
  ['ExecStart=/bin/node /old/main.mjs agent -config=a', 'ExecStart=/bin/node /new/main.mjs agent -config=a'],
  ['ExecStart=/old/wrapper /old/main.mjs -config=a', 'ExecStart=/old/wrapper /old/main.mjs -config=a'],
])('only outdated paths are replaced in %s', (before, after) => {
  expect(withPrograms(before, ['/new/node', '/new/main.mjs', 'agent'], (path) => path.startsWith('/old'))).toBe(after);
});

const SAFE = { isPublic: () => true, exposureOf: () => undefined };

test.each([
  ['/root/.nvm/node', undefined, 'home or temporary directory'],
  ['/home/ann/.nvm/node', undefined, 'home or temporary directory'],
  ['/var/tmp/node', undefined, 'home or temporary directory'],
  ['/opt/a b', undefined, 'special characters'],
  ['/opt/node/bin/node', { path: '/opt/node', owner: 1_001 }, 'another user (1001) owns /opt/node.'],
  ['/opt/node/bin/node', { path: '/opt' }, 'users other than root can write to /opt.'],
])('no unit runs %s with the exposure %j', (program, exposure, reason) => {
  for (const role of ['server', 'client'] as const) {
    expect(unusablePrograms(role, [program], { ...SAFE, exposureOf: () => exposure })[0]?.cause).toContain(reason);
  }
});

test('only the unit of a server needs programs that every user can read', () => {
  const closed = { ...SAFE, isPublic: () => false };
  expect(unusablePrograms('server', ['/usr/bin/node'], SAFE)).toEqual([]);
  expect(unusablePrograms('server', ['/usr/bin/node'], closed)[0]?.cause).toContain('may not read it');
  expect(unusablePrograms('client', ['/usr/bin/node'], closed)).toEqual([]);
});
