import { expect, test } from '@jest/globals';
import { Secret } from '@steppe/values';
import type { IncomingHttpHeaders } from 'node:http';
import { AGENT_READ } from './acl-rule.js';
import { OriginGuard, type BrowserRequest } from './origin-guard.js';
import type { ReplyHeaders } from '../reply/reply.js';

const ROUTES = {
  read: { method: 'GET', acl: AGENT_READ },
  secret: { method: 'GET', acl: AGENT_READ, confidential: true },
  write: { method: 'POST', acl: AGENT_READ },
  gc: { method: 'GET', acl: AGENT_READ, mutates: true },
  open: { method: 'GET', acl: undefined },
};
const ALL = 'read secret write gc open';
const PUBLIC = 'read open';

interface Setting {
  readonly aclEnabled?: boolean;
  readonly hasToken?: boolean;
  readonly isLocalOnly?: boolean;
  readonly verifiesClients?: boolean;
  readonly responseHeaders?: ReplyHeaders;
  readonly socket?: BrowserRequest['socket'];
}

const BROWSER = { 'user-agent': 'Mozilla/5.0' };
const OTHER = { origin: 'http://other.example' };
const PROXIED = { origin: 'http://cluster.example' };
const REBOUND = { ...BROWSER, host: 'other.example:4646' };
const allow = (origin: string, rest: ReplyHeaders = {}): Setting => ({
  responseHeaders: { 'Access-Control-Allow-Origin': origin, ...rest },
});
const localOnly = (socket: BrowserRequest['socket']): Setting => ({ isLocalOnly: true, socket });
const REMOTE = { remoteAddress: '10.0.0.2', localAddress: '10.0.0.1' };
const OWN = { ...REMOTE, remoteAddress: '10.0.0.1' };

test.each<[string, IncomingHttpHeaders, Setting, string]>([
  ['a program', {}, {}, ALL],
  ['a program with any host name', { host: 'other.example:4646' }, {}, ALL],
  ['the own page', { origin: 'http://127.0.0.1:4646' }, {}, ALL],
  ['the own page behind any proxy', { ...PROXIED, 'sec-fetch-site': 'same-origin' }, {}, ALL],
  ['a proxy that passes Host on', { ...PROXIED, host: 'cluster.example' }, {}, ALL],
  ['a proxy that names the host', { ...PROXIED, 'x-forwarded-host': 'cluster.example' }, {}, 'read write open'],
  ['the console behind a proxy that hides it', { ...PROXIED, 'x-requested-with': 'console' }, {}, 'read write open'],
  ['a typed address', { 'sec-fetch-site': 'none' }, {}, ALL],
  ['another origin', OTHER, {}, PUBLIC],
  ['another port', { origin: 'http://127.0.0.1:8080', 'sec-fetch-site': 'same-site' }, {}, PUBLIC],
  ['a sandboxed page', { origin: 'null' }, {}, PUBLIC],
  ['an image of another site', { 'sec-fetch-site': 'cross-site' }, {}, PUBLIC],
  ['an image over plain HTTP', BROWSER, {}, 'read secret write open'],
  ['a token', OTHER, { aclEnabled: true, hasToken: true }, ALL],
  ['the anonymous policy', OTHER, { aclEnabled: true }, PUBLIC],
  ['a token without ACLs', OTHER, { hasToken: true }, PUBLIC],
  ['a configured origin', OTHER, allow(OTHER.origin), ALL],
  ['another than the configured origin', OTHER, allow(PROXIED.origin), PUBLIC],
  ['all origins', OTHER, allow('*'), 'read secret open'],
  [
    'all origins with methods',
    OTHER,
    allow('*', { 'Access-Control-Allow-Methods': 'GET, POST' }),
    'read secret write open',
  ],
  ['a rebound name', { ...REBOUND, origin: 'http://other.example:4646' }, {}, 'open'],
  ['a configured name', { ...REBOUND, 'sec-fetch-site': 'none' }, allow('http://other.example:4646'), ALL],
  ['a private name', { host: 'box.local:4646', origin: 'http://box.local:4646' }, {}, ALL],
  ['a name on a network', { ...REBOUND, 'sec-fetch-site': 'none' }, { socket: { localAddress: '10.0.0.1' } }, ALL],
  ['another host', { 'x-forwarded-for': '127.0.0.1' }, { ...localOnly(REMOTE), hasToken: true }, ''],
  ['the machine at its own address', {}, localOnly(OWN), ALL],
  ['a name rebound to that address', { ...REBOUND, 'sec-fetch-site': 'none' }, localOnly(OWN), 'open'],
  ['a Unix socket', {}, localOnly({ localAddress: undefined }), ALL],
  ['a peer that has reset its connection', {}, localOnly({}), ''],
  ['a peer that has gone', {}, localOnly({ localAddress: undefined, destroyed: true }), ''],
  ['a client certificate', {}, { ...localOnly({ ...REMOTE, authorized: true }), verifiesClients: true }, ALL],
  ['a certificate that was not demanded', {}, localOnly({ ...REMOTE, authorized: true }), ''],
  ['a connection without the demanded certificate', {}, { ...localOnly(REMOTE), verifiesClients: true }, ''],
])('%s', (_, given, setting, expected) => {
  const { aclEnabled = false, hasToken = false, responseHeaders = {}, isLocalOnly = false } = setting;
  const verifiesClients = (): boolean => setting.verifiesClients === true;
  const guard = new OriginGuard({ aclEnabled, responseHeaders, isLocalOnly, verifiesClients });
  const socket = { localAddress: '127.0.0.1', localPort: 4_646, ...setting.socket };
  const headers = { host: '127.0.0.1:4646', ...given };
  const call = { token: hasToken ? new Secret('x') : undefined };
  const allowed = Object.entries(ROUTES).filter(
    ([, { method, ...route }]) =>
      guard.check({ method, headers, socket }, { ...route, path: '/v1/a' }, call) === undefined,
  );
  expect(allowed.map(([name]) => name).join(' ')).toBe(expected);
});
