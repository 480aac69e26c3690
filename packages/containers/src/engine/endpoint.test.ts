import { expect, test } from '@jest/globals';
import { engineEndpoint } from './endpoint.js';

const NO_TLS = { ca: '', cert: '', key: '' };
const find = (endpoint: string, environment: Readonly<Record<string, string>> = {}, tls = NO_TLS) =>
  engineEndpoint(
    { endpoint, tls },
    {
      environment,
      fallback: 'unix:///var/run/docker.sock',
      readFile: (path) => {
        if (path.startsWith('/missing')) throw new Error('no such file');
        if (/^\/only-ca\/(?!ca)/.test(path)) throw Object.assign(new Error('no such file'), { code: 'ENOENT' });
        return Buffer.from(path);
      },
    },
  );

test('a configured endpoint takes precedence over the environment', () => {
  const environment = { DOCKER_HOST: 'tcp://10.0.0.1', DOCKER_API_VERSION: '1.40' };
  expect(find('unix:///run/own.sock', environment)).toMatchObject({
    target: { socketPath: '/run/own.sock' },
    apiVersion: '',
  });
  expect(find('', environment)).toMatchObject({ target: { host: '10.0.0.1', port: 2_375 }, apiVersion: '1.40' });
  expect(find('')).toMatchObject({ text: 'unix:///var/run/docker.sock' });
});

test('files for TLS encrypt the connection', () => {
  const found = find('', { DOCKER_HOST: 'tcp://[::1]', DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: '/certs' });
  expect(found.target).toEqual({ host: '::1', port: 2_376 });
  expect(String(found.tls?.key)).toBe('/certs/key.pem');
  expect(find('http://host:99', {}, { ...NO_TLS, ca: '/ca.pem' })).toMatchObject({
    target: { host: 'host', port: 99 },
  });
});

test('every way to ask for TLS encrypts the connection', () => {
  const tlsOf = (variables: object) => find('', { DOCKER_HOST: 'tcp://host', HOME: '/home/me', ...variables }).tls;
  expect(String(tlsOf({ DOCKER_TLS_VERIFY: '1' })?.ca)).toBe('/home/me/.docker/ca.pem');
  expect(tlsOf({ DOCKER_CERT_PATH: '/only-ca' })).toEqual({ ca: Buffer.from('/only-ca/ca.pem') });
  expect(tlsOf({ DOCKER_HOST: 'unix:///run/own.sock', DOCKER_TLS_VERIFY: '1' })).toBeUndefined();
  expect(find('https://host')).toMatchObject({ tls: {}, target: { port: 2_376 } });
  expect(String(find('', { DOCKER_HOST: 'tcp://host' }, { ...NO_TLS, ca: '/ca.pem' }).tls?.ca)).toBe('/ca.pem');
  expect(() => find('tcp://host', {}, { ...NO_TLS, cert: '/cert.pem' })).toThrow('both a certificate and its key');
});

test.each(['ftp://x', 'tcp://a:70000', 'unix://relative', '/run/x.sock', 'tcp://a:b'])('refuses %s', (endpoint) => {
  expect(() => find(endpoint)).toThrow(`invalid engine endpoint ${JSON.stringify(endpoint)}`);
});

test('names a file that cannot be read', () => {
  expect(() => find('tcp://x', {}, { ...NO_TLS, cert: '/missing/cert.pem' })).toThrow('cannot read /missing/cert.pem');
});
