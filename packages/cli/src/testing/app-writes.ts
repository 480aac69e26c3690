// What the requests of a command have written, in a few words each.
import { readJob } from '@steppe/region';
import type { StateReader } from '@steppe/state';
import { HOST_VOLUMES } from '@steppe/state/internal';
import type { IncomingMessage } from 'node:http';
import type { SeenRequest } from './scripted-agent.js';

/** Leaves the request to the server. Its body is there once the server has read it. */
export function watchRequest(request: IncomingMessage): SeenRequest {
  const url = new URL(request.url ?? '', 'http://agent');
  const chunks: Buffer[] = [];
  const push = request.push.bind(request);
  request.push = (chunk: Buffer | null): boolean => {
    if (chunk !== null && !url.pathname.startsWith('/v1/upload/')) chunks.push(chunk);
    return push(chunk);
  };
  return {
    method: request.method ?? '',
    path: decodeURIComponent(url.pathname),
    query: Object.fromEntries(url.searchParams),
    get body(): unknown {
      return chunks.length === 0 ? undefined : JSON.parse(Buffer.concat(chunks).toString());
    },
  };
}

/** @returns `undefined` for questions, uploads, notes in the record of an app, and jobs that stay as they are */
export function describeWrite(request: SeenRequest, before: StateReader, after: StateReader): string | undefined {
  const { method, path, query } = request;
  const route = `${method} ${path}`;
  if (/^PUT \/v1\/(?:upload\/.*|job\/.*\/plan|acl\/explain|steppe\/app\/[^/]+)$/.test(route)) return undefined;
  const { Job, Volume } = (request.body ?? {}) as Partial<Record<'Job' | 'Volume', Readonly<Record<string, string>>>>;
  if (Job !== undefined) {
    const key = { namespace: Job['Namespace'] ?? query['namespace'] ?? 'default', id: Job['ID'] ?? '' };
    if (readJob(before, key)?.jobModifyIndex === readJob(after, key)?.jobModifyIndex) return undefined;
    return `${path.endsWith('/releases') ? 'release' : 'register'} ${key.id}`;
  }
  if (Volume !== undefined) return `create ${Volume['Name']}`;
  return route
    .replace(/^DELETE \/v1\/volume\/host\/(.*)/, (_, id: string) => {
      return `${query['force'] === 'true' ? 'give up' : 'delete'} ${before.get(HOST_VOLUMES, id)?.name}`;
    })
    .replace('DELETE /v1/job/', query['purge'] === 'true' ? 'purge ' : 'stop ')
    .replace('DELETE /v1/steppe/app/', 'forget ')
    .replace('DELETE /v1/var/', 'delete ')
    .replace('PUT /v1/var/', 'write ')
    .replace(/^PUT \/v1\/(?:job|steppe\/app)\/(.*)\/(\w+)$/, '$2 $1')
    .replace(/\/dispatch-.*/, '/dispatch');
}
