import type { OidcInterceptor } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const DISCOVERY = '/.well-known/openid-configuration';

export const pemPath = (name: string): string =>
  fileURLToPath(new URL(`../../../packages/agent/test-fixtures/tls/${name}.pem`, import.meta.url));

export const pem = (name: string): string => readFileSync(pemPath(name), 'utf8');

/** For a provider on 127.0.0.1. */
export const TLS = { cert: pem('server-global'), key: pem('server-global-key'), ca: pem('ca') };

/** Answers with a text, or with an object as JSON. */
export const answer =
  (status: number, body: object | string, headers: Readonly<Record<string, string>> = {}): OidcInterceptor =>
  (_, response) => {
    const isText = typeof body === 'string';
    response.writeHead(status, { 'Content-Type': isText ? 'text/html' : 'application/json', ...headers });
    response.end(isText ? body : JSON.stringify(body));
  };
