import { beforeAll, describe, expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings, type AgentConfig, type Layer } from '@steppe/config';
import { createTempDirectory, programOnPath, skipUnless } from '@steppe/testing';
import { errorMessage } from '@steppe/values';
import { execFileSync } from 'node:child_process';
import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { validateTls } from './validate-tls.js';

const DAY_MS = 86_400_000;
const SERVER = 'subjectAltName=DNS:server.global.nomad';
const CA = 'basicConstraints=CA:true';

let directory = '';
const path = (name: string): string => (name === '' || name.startsWith('/') ? name : join(directory, name));
const read = (name: string): string => readFileSync(path(name), 'utf8');
const write = (name: string, content: string | Buffer): void => writeFileSync(path(name), content);

/** Writes the certificate `name` and its key, `name.key`. */
function issue(name: string, issuer: string, days: number, ...extensions: readonly string[]): void {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  write(`${name}.key`, privateKey.export({ type: 'pkcs8', format: 'pem' }));
  write('extensions', extensions.join('\n'));
  const signer = issuer === name ? `-signkey ${name}.key` : `-CA ${issuer} -CAkey ${issuer}.key -CAcreateserial`;
  for (const command of [
    `req -new -key ${name}.key -subj /CN=${name} -out request`,
    `x509 -req -in request ${signer} -days ${days} -extfile extensions -out ${name}`,
  ]) {
    execFileSync('openssl', command.split(' '), { cwd: directory, stdio: 'ignore' });
  }
}

interface Case {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly tls?: Partial<AgentConfig['tls']>;
  readonly role?: Layer;
  readonly inDays?: number;
}

function outcome({ ca = 'ca', cert = 'server', key = `${cert}.key`, tls, role, inDays = 0 }: Case): string {
  const files = { caFile: path(ca), certFile: path(cert), keyFile: path(key) };
  const settings = role ?? { server: { enabled: true, bootstrapExpect: 3 } };
  const config = withSettings(defaultAgentConfig(), { ...settings, tls: { rpc: true, ...files, ...tls } });
  const shown = (text: string): string => text.replaceAll(`${directory}/`, '');
  try {
    return shown(`valid: ${validateTls(config, Date.now() + inDays * DAY_MS).join('\n')}`);
  } catch (error) {
    return shown(`refused: ${errorMessage(error)}`);
  }
}

const HTTP = { rpc: false, http: true };
const CLIENT = { client: { enabled: true } };

skipUnless(
  describe,
  programOnPath('openssl') !== undefined,
  'openssl is not installed',
)('TLS settings', () => {
  beforeAll(() => {
    directory = createTempDirectory();
    issue('ca', 'ca', 900, CA);
    issue('short', 'short', 5, CA);
    issue('middle', 'ca', 100, CA);
    issue('server', 'ca', 365, SERVER);
    issue('deep', 'middle', 365, SERVER);
    issue('other', 'short', 365, SERVER);
    issue('self', 'self', 365, SERVER, 'keyUsage=digitalSignature');
    issue('client', 'ca', 365, 'subjectAltName=DNS:client.global.nomad', 'extendedKeyUsage=clientAuth');
    issue('abroad', 'ca', 365, 'subjectAltName=DNS:server.eu.nomad');
    issue('web', 'ca', 365, SERVER, 'extendedKeyUsage=serverAuth');
    issue('signer', 'ca', 365, SERVER, 'keyUsage=critical,cRLSign');
    write('empty', '');
    write('text', 'hello');
    write('der', new X509Certificate(read('server')).raw);
    write('cut', read('server').slice(0, 200));
    const encryption = { type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' } as const;
    write('locked', createPrivateKey(read('server.key')).export(encryption));
    write('both', read('short') + read('ca'));
    write('with-middle', read('middle') + read('ca'));
    write('chain', read('deep') + read('middle'));
    write('reversed', read('middle') + read('deep'));
    write('combined', `\uFEFF${read('server.key')}${read('server')}`.replaceAll('\n', '\r\n'));
  });

  test.each<readonly [Case, string]>([
    [{ ca: '', cert: '', key: '' }, 'tls.ca_file: is required when tls.rpc is on'],
    [{ key: 'none' }, 'tls.key_file: cannot read none: no such file'],
    [{ ca: 'empty' }, 'tls.ca_file: empty is empty'],
    [{ ca: 'text' }, 'tls.ca_file: text contains no certificate in PEM format'],
    [{ cert: 'der', key: 'server.key' }, 'tls.cert_file: der is in a binary format such as DER'],
    [{ cert: 'cut', key: 'server.key' }, 'tls.cert_file: cut is malformed'],
    [{ cert: 'server.key', key: 'server' }, 'are the files swapped?'],
    [{ key: 'locked' }, 'tls.key_file: locked is encrypted'],
    [{ key: 'client.key' }, 'client.key is not the key of the certificate in server'],
    [{ cert: 'reversed', key: 'deep.key' }, 'must begin with the own certificate'],
    [{ inDays: 366 }, 'tls.cert_file: server expired on 2'],
    [{ inDays: -1 }, 'tls.cert_file: server is not valid before 2'],
    [{ cert: 'other' }, 'other is not signed by a CA in tls.ca_file ca: its issuer is "short"'],
    [{ cert: 'deep' }, 'append a missing intermediate'],
    [{ cert: 'deep', ca: 'middle', inDays: 101 }, 'tls.ca_file: middle has the CA "middle", which expired on'],
    [{ cert: 'other', ca: 'both', inDays: 6 }, 'tls.ca_file: both has the CA "short", which expired on'],
    [{ cert: 'chain', key: 'deep.key', inDays: 101 }, 'tls.cert_file: chain has the CA "middle", which expired on'],
    [{ cert: 'client' }, 'the certificate is not for a server'],
    [{ cert: 'abroad' }, 'the certificate is not for region "global"'],
    [{ cert: 'web' }, 'lacks the key usage clientAuth'],
    [{ cert: 'signer' }, 'lacks the key usage serverAuth'],
    [{ ca: '', tls: { ...HTTP, verifyHttpsClient: true } }, 'is required when tls.verify_https_client is on'],
    [{ ca: '', cert: '/no/such/cert' }, 'tls.ca_file: is required'],
  ])('%j are refused', (settings, reason) => {
    expect(outcome(settings)).toMatch(/^refused: /);
    expect(outcome(settings)).toContain(reason);
  });

  test('the key of the CA must belong to a trusted one', () => {
    expect(outcome({ tls: { caKeyFile: path('ca.key') } })).toBe('valid: ');
    expect(outcome({ tls: { caKeyFile: path('short.key') } })).toContain(
      'short.key is not the key of a CA in tls.ca_file',
    );
  });

  test.each<readonly [Case, RegExp]>([
    [{}, /^$/],
    [{ cert: 'combined', key: 'combined' }, /^$/],
    [{ cert: 'chain', key: 'deep.key' }, /^$/],
    [{ cert: 'deep', ca: 'with-middle' }, /^$/],
    [{ cert: 'deep', ca: 'middle' }, /^$/],
    [{ cert: 'self', ca: 'self' }, /^$/],
    [{ cert: 'client', role: CLIENT }, /^$/],
    [{ cert: 'self', ca: '', tls: HTTP }, /^$/],
    [{ cert: 'self', tls: HTTP }, /is not signed by a CA/],
    [{ ca: 'both', inDays: 6 }, /the CA "short" in both expired on/],
    [{ cert: 'chain', key: 'deep.key', inDays: 90 }, /the intermediate CA "middle" in chain expires on .* in 10 days/],
    [{ inDays: 366, tls: { autoRenew: true } }, /expired on .* its renewal is overdue/],
    [{ cert: 'client', ca: 'self', role: CLIENT }, /is not signed by a CA/],
    [{ role: CLIENT }, /gives this client agent server privileges/],
    [{ cert: 'web', role: { server: { enabled: true, bootstrapExpect: 1 } } }, /lacks the key usage clientAuth/],
    [{ tls: { tlsCipherSuites: 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256' } }, /only TLS 1.3 works/],
    [{ ca: '/no/such/ca', cert: '/no/such/cert' }, /^tls: the files were not checked/],
  ])('%j work', (settings, warning) => {
    expect(outcome(settings)).toMatch(/^valid: /);
    expect(outcome(settings).slice('valid: '.length)).toMatch(warning);
  });

  test('the files of etcd are checked too, and its expired certificate is a warning', () => {
    const ofEtcd = (key: string, inDays: number): string => {
      const etcd = { addresses: ['127.0.0.1:2379'], certFile: path('client'), keyFile: path(key) };
      return outcome({
        tls: { rpc: false },
        role: { server: { enabled: true, state: { engine: 'etcd', etcd } } },
        inDays,
      });
    };
    expect(ofEtcd('server.key', 0)).toMatch(/^refused: server.state.etcd.cert_file and .* cannot be used together/);
    expect(ofEtcd('client.key', 366)).toMatch(
      /^valid: server.state.etcd.cert_file: the certificate "client" .* expired/,
    );
  });
});
