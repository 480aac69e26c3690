import { expect, test } from '@jest/globals';
import { load } from '../testing/load.js';

const FILES = 'rpc = true ca_file = "/ca" cert_file = "/cert" key_file = "/key"';
const loaded = (role: string, tls: string) =>
  load({ files: { '/a.hcl': `data_dir = "/data" ${role} { enabled = true } tls { ${tls} }` } });

test.each([
  ['client', `${FILES} ca_key_file = "/ca-key"`, 'belongs on servers only'],
  ['server', 'ca_key_file = "/ca-key"', 'tls.ca_key_file requires tls.rpc'],
  ['client', 'auto_renew = true', 'tls.auto_renew requires tls.rpc'],
  ['server', `${FILES} auto_renew = true`, 'requires tls.ca_key_file on a server'],
  ['server', `${FILES} auto_renew = true ca_key_file = "/ca"`, 'a file of its own'],
  ['server', `${FILES} ca_key_file = "/ca-key" certificate_ttl = "1s"`, 'certificate_ttl'],
  ['server', `${FILES} ca_key_file = "/ca-key" certificate_ttl = "-1h"`, 'certificate_ttl'],
])('a %s refuses %s', (role, tls, problem) => {
  expect(() => loaded(role, tls)).toThrow(problem);
});

test('warns about a lifetime that another agent decides', () => {
  expect(loaded('client', `${FILES} auto_renew = true certificate_ttl = "1h"`).warnings.join()).toContain(
    'tls.certificate_ttl has no effect',
  );
});
