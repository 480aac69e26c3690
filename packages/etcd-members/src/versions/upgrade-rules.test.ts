import { expect, test } from '@jest/globals';
import { etcdEnvironment } from '../supervisor/etcd-version.js';
import { dataRefusal, joinRefusal, peerRefusal, recordAfter, type DataVersions } from './upgrade-rules.js';

test.each<[string, DataVersions]>([
  ['3.6.5', {}],
  ['3.4.23', { last: '3.4.37', cluster: '3.4.0' }],
  ['3.5.16', { last: '3.4.23', cluster: '3.4.0' }],
  ['3.6.5', { last: '3.5.26', cluster: '3.5.0' }],
  ['3.6.5', { last: '3.5.26', cluster: '3.0.0' }],
  ['3.7.0', { last: '3.6.11', cluster: '3.6.0' }],
  ['3.5.30', { last: '3.6.5', previous: '3.5.30', cluster: '3.5.0' }],
  ['3.5.16', { cluster: '3.4.0' }],
  ['3.5.16', { cluster: '3.5.0' }],
  ['3.6.5', { last: '3.5.16', cluster: '3.6.0' }],
  ['3.10.1', { last: '3.10.0', cluster: '3.10.0' }],
])('etcd %s may open data of %j', (program, data) => {
  expect(dataRefusal(program, data)).toBeUndefined();
});

test.each<[string, DataVersions, string]>([
  ['3.6.5', { last: '3.4.23', cluster: '3.4.0' }, 'first run the latest etcd 3.5'],
  ['3.6.5', { cluster: '3.4.0' }, 'first run the latest etcd 3.5'],
  ['3.6.5', { last: '3.5.25', cluster: '3.5.0' }, 'first run etcd 3.5.26 or a later 3.5'],
  ['3.6.5', { last: '3.5.9', cluster: '3.5.0' }, 'first run etcd 3.5.26'],
  ['3.6.5', { cluster: '3.5.0' }, 'first run etcd 3.5.26'],
  ['3.6.5', { last: '3.5.30', cluster: '3.4.0' }, 'the region is still at 3.4'],
  ['3.7.0', { last: '3.6.5', cluster: '3.6.0' }, 'first run etcd 3.6.11'],
  ['3.4.23', { last: '3.5.16', previous: '3.4.23', cluster: '3.5.0' }, 'install etcd 3.5 again'],
  ['3.5.30', { last: '3.6.5', cluster: '3.5.0' }, 'install etcd 3.6 again'],
  ['3.5.30', { last: '3.5.30', cluster: '3.6.0' }, 'install etcd 3.6 again'],
  ['3.8.0-alpha.0', { last: '3.7.5', cluster: '3.7.0' }, 'use etcd 3.7 or upgrade Steppe'],
  ['4.0.0', { last: '3.7.5', cluster: '3.7.0' }, 'use etcd 3.7 or upgrade Steppe'],
])('etcd %s must not open data of %j: %s', (program, data, advice) => {
  expect(dataRefusal(program, data)).toContain(advice);
});

const peers = (...versions: readonly string[]) => versions.map((version, i) => ({ name: `s${i}`, version }));

test('an upgrade waits until every other server has taken the step before it', () => {
  expect(peerRefusal('3.6.5', peers('3.6.5', '3.5.30'))).toBeUndefined();
  expect(peerRefusal('3.6.5', peers('3.5.30', '3.5.16'))).toContain('etcd 3.5.16 of server s1');
  expect(peerRefusal('3.4.23', peers('3.6.5'))).toContain('minor versions cannot be skipped');
});

test('a new member speaks the version of the oldest one', () => {
  expect(joinRefusal('3.4.23', peers('3.5.16', '3.4.23'))).toBeUndefined();
  expect(joinRefusal('3.5.16', peers('3.4.23'))).toBeUndefined();
  expect(joinRefusal('3.4.23', peers('3.5.16'))).toContain('install etcd 3.5 on this server');
  expect(joinRefusal('3.6.5', peers('3.5.16'))).toContain('first run etcd 3.5.26');
});

test('the record keeps the way back across patch releases', () => {
  const upgraded = recordAfter(recordAfter(recordAfter(undefined, '3.5.30'), '3.6.4'), '3.6.5');
  expect(upgraded).toEqual({ last: '3.6.5', previous: '3.5.30' });
  expect(recordAfter(upgraded, '3.5.30')).toEqual({ last: '3.5.30' });
});

test('only 3.4 on arm64, or a version that is not known yet, is told to run on its architecture', () => {
  for (const version of ['3.4.23', undefined]) {
    expect(etcdEnvironment(version, 'arm64')).toEqual({ ETCD_UNSUPPORTED_ARCH: 'arm64' });
  }
  expect([etcdEnvironment('3.5.16', 'arm64'), etcdEnvironment('3.4.23', 'x64')]).toEqual([{}, {}]);
});
