import { expect, test } from '@jest/globals';
import { etcdRemedy } from './etcd-remedy.js';

test('the remedy for an old etcd is not the package, and only a first server can do without etcd', () => {
  const remedy = etcdRemedy({ code: 'ETCD_TOO_OLD' }, { architecture: 'arm64', isFirst: true });
  expect(remedy).toMatch(/^Install .*linux-arm64\.tar\.gz .*-single/);
  expect(remedy).not.toContain('apt-get');
  expect(etcdRemedy(new Error('missing'), { architecture: 'x64', isFirst: false })).toMatch(
    /apt-get .*amd64\/etcd`\.$/,
  );
});
