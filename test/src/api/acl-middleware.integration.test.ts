import { beforeAll, describe, expect, test } from '@jest/globals';
import { createAcl } from '@steppe/acl';
import { MockServer } from '@steppe/testing';
import express, { type Request } from 'express';
import type { IncomingMessage, RequestListener } from 'node:http';

const acl = createAcl({ invoice: { capabilities: ['view', 'approve'] } });
const CLERK = [{ name: 'clerk', rules: 'invoice "acme-*" { capabilities = ["approve"] }' }];
const errors: unknown[] = [];
const handled: unknown[] = [];

async function policies({ headers: { authorization } }: IncomingMessage) {
  if (authorization === 'failing') throw new Error('the database is down');
  if (authorization === 'misspelt') return [{ name: 'p', rules: 'invoce "*" {}' }];
  if (authorization === 'nonsense') return { allows: () => true } as never;
  if (authorization === 'compiled') return acl.compile(CLERK);
  if (authorization === 'guest') return [];
  return authorization === 'clerk' ? CLERK : undefined;
}

function onError(error: unknown): void {
  errors.push(error);
}

const approve: RequestListener = (request, response) => {
  handled.push(request.url);
  response.end('approved');
};

const guard = acl.middleware('invoice', 'approve', {
  policies,
  name: ({ url = '' }) => new URL(url, 'http://host').searchParams.get('id'),
  onError,
});

const LISTENERS: Readonly<Record<string, RequestListener>> = {
  Express: express().get(
    '/',
    acl.middleware('invoice', 'approve', { policies, name: (request: Request) => request.query['id'], onError }),
    approve,
  ),
  'node:http': (request, response) => void guard(request, response, () => approve(request, response)),
};

describe.each(Object.keys(LISTENERS))('the middleware in %s', (kind) => {
  let server: MockServer;
  beforeAll(async () => {
    server = await MockServer.start(LISTENERS[kind]);
  });

  test.each([
    ['clerk', 'id=acme-1', 200, 'approved'],
    ['compiled', 'id=acme-1', 200, 'approved'],
    ['clerk', 'id=other', 403, 'Permission denied'],
    ['guest', 'id=acme-1', 403, 'Permission denied'],
    ['clerk', 'id=', 403, 'Permission denied: the request names no invoice'],
    ['clerk', '', 403, 'Permission denied: the request names no invoice'],
    ['stranger', 'id=acme-1', 401, 'Authentication required'],
    ['failing', 'id=acme-1', 500, 'Failed to check permissions'],
    ['misspelt', 'id=acme-1', 500, 'Failed to check permissions'],
    ['nonsense', 'id=acme-1', 500, 'Failed to check permissions'],
  ])('answers %s for ?%s with %d', async (authorization, query, status, text) => {
    errors.length = 0;
    handled.length = 0;
    const { port } = server;
    const response = await fetch(`http://127.0.0.1:${port}/?${query}`, { headers: { authorization } });
    expect([response.status, await response.text()]).toEqual([status, text]);
    expect(response.headers.get('www-authenticate')).toBe(status === 401 ? 'Bearer' : null);
    expect([handled.length, errors.length]).toEqual([Number(status === 200), Number(status === 500)]);
  });
});
