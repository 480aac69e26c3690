import { expect, test } from '@jest/globals';
import { chooseProxy } from './choose-proxy.js';

const PROXIES = { HTTP_PROXY: 'http://plain:1', HTTPS_PROXY: 'secure:2' };

test.each([
  ['http://agent.example:4646', PROXIES, 'http://plain:1'],
  ['https://agent.example:4646', PROXIES, 'http://secure:2'],
  ['http://agent.example', { http_proxy: 'socks5://old:3' }, 'socks5://old:3'],
  ['http://agent.example', { HTTP_PROXY: '', http_proxy: 'low:4' }, 'http://low:4'],
  ['http://agent.example', { HTTP_PROXY: 'up:5', http_proxy: 'low:4' }, 'http://up:5'],
  ['https://agent.example', { HTTP_PROXY: 'plain:1', ALL_PROXY: 'all:6' }, undefined],
  ['http://localhost:4646', PROXIES, undefined],
  ['http://127.0.3.1:4646', PROXIES, undefined],
  ['http://[::1]:4646', PROXIES, undefined],
  ['http://[::ffff:127.0.0.1]:4646', PROXIES, undefined],
])('selects the proxy: %s with %j uses %s', (address, environment, proxy) => {
  expect(chooseProxy(new URL(address), environment, ['http', 'socks5'])?.href.replace(/\/$/, '')).toBe(proxy);
});

test.each([
  ['*', 'http://agent.example', true],
  ['other, Example.com', 'http://agent.example.com', true],
  ['other example.com', 'http://example.com', true],
  ['example.com', 'http://myexample.com', false],
  ['.example.com', 'http://example.com', false],
  ['*.example.com', 'http://agent.example.com', true],
  ['example.com:80', 'http://example.com', true],
  ['example.com:80', 'http://example.com:4646', false],
  ['10.0.0.0/8', 'http://10.3.4.5:4646', true],
  ['10.0.0.0/8', 'http://11.3.4.5:4646', false],
  ['10.0.0.1', 'http://10.0.0.1:4646', true],
  ['10.0.0.1:80', 'http://10.0.0.1:4646', false],
  ['fd00::/8', 'http://[fd00::5]:4646', true],
  ['[fd00::5]:4646', 'http://[fd00::5]:4646', true],
  ['fd00::5', 'http://[fd00::6]:4646', false],
  ['10.0.0.0/99', 'http://10.0.0.1', false],
  ['', 'http://agent.example', false],
])('NO_PROXY=%s covers %s: %s', (exceptions, address, isExcepted) => {
  const isDirect = (name: string) => chooseProxy(new URL(address), { ...PROXIES, [name]: exceptions }) === undefined;
  expect([isDirect('NO_PROXY'), isDirect('no_proxy')]).toEqual([isExcepted, isExcepted]);
});

test.each(['socks5://me:secret@proxy', 'ftp://proxy', 'me:secret@proxy:port'])(
  'refuses %s without quoting it',
  (HTTP_PROXY) => {
    expect(() => chooseProxy(new URL('http://agent.example'), { HTTP_PROXY })).toThrow(
      /^HTTP_PROXY is not a proxy address such as \S+ its scheme must be http or https$/,
    );
  },
);
