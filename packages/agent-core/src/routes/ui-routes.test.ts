import { expect, test } from '@jest/globals';
import type { Reply } from '@steppe/http';
import { createTempDirectory } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UiRoutes } from './ui-routes.js';

const directory = createTempDirectory();
writeFileSync(
  join(directory, 'index.html'),
  '<html data-acl="ACL"><base href="BASE"><link nonce="NONCE"><meta content="REGION">',
);
writeFileSync(join(directory, 'main-1.js'), 'start()');

type Bytes = Extract<Reply, { readonly kind: 'bytes' }>;
const asked = (routes: UiRoutes, path: string): Bytes =>
  routes.routes[0]?.handle({ path: { '*': decodeURIComponent(path) }, url: `/ui/${path}?a=/b` } as never) as Bytes;
const bodyText = ({ body }: Bytes): string => Buffer.from(body).toString('utf8');

test.each([
  ['', '/ui/'],
  ['jobs', '/ui/jobs'],
  ['jobs/web@default', '/ui/jobs/web@default'],
  ['allocations/1.2.3', '/ui/allocations/1.2.3'],
  ['jobs/mail%2Fdispatch-1@default', '/ui/jobs/mail%2Fdispatch-1@default'],
])('every address of the console is its page, which finds its files and the API: %j', (path, address) => {
  const reply = asked(new UiRoutes(directory, { aclEnabled: true }), path);
  expect(reply.headers).toMatchObject({ 'Content-Type': 'text/html; charset=utf-8', 'Cache-Control': 'no-cache' });
  expect(reply.headers['Content-Security-Policy']).toMatch(/^default-src 'none'; script-src 'self';/);
  const [, base = ''] = /<html data-acl="on"><base href="([^"]+)">/.exec(bodyText(reply)) ?? [];
  expect(new URL(base, `http://a/cluster${address}`).pathname).toBe('/cluster/ui/');
});

test('each reply allows style elements with a nonce of its own', () => {
  const routes = new UiRoutes(directory);
  const nonces = [asked(routes, ''), asked(routes, '')].map((reply) => {
    const [, nonce = 'none'] = /<link nonce="([^"]+)">/.exec(bodyText(reply)) ?? [];
    expect(reply.headers['Content-Security-Policy']).toContain(`; style-src 'self' 'nonce-${nonce}';`);
    return nonce;
  });
  expect(new Set(nonces).size).toBe(2);
});

test('files may be kept by browsers for ever, and have their type', () => {
  const reply = asked(new UiRoutes(directory), 'main-1.js');
  expect([reply.headers['Content-Type'], bodyText(reply)]).toEqual(['text/javascript; charset=utf-8', 'start()']);
  expect(reply.headers['Cache-Control']).toContain('immutable');
  expect(() => asked(new UiRoutes(directory), 'main-2.js')).toThrow('resource not found');
});

test('the page names the region, whatever its characters are', () => {
  expect(bodyText(asked(new UiRoutes(directory, { region: `"><b>$&` }), ''))).toMatch(
    /<meta content="&#34;&gt;&lt;b&gt;\$&amp;">$/,
  );
});

test('without the built console, the page says that there is none', () => {
  expect(bodyText(asked(new UiRoutes(), ''))).toMatch(/^<html><p>Nomad UI is disabled<.*Servers have one/);
});
