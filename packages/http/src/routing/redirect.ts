import { escapeHtml } from '@steppe/values/internal';
import { bytes, type Reply } from '../reply/reply.js';

/**
 * The redirect target of a path without a route: a path with `//`, `/./` or `/../` is normalized, a subtree gets its
 * trailing slash, and the root leads to the UI. `undefined` if there is no redirect.
 */
export function redirectTarget(path: string, isSubtreeRoot: (path: string) => boolean): string | undefined {
  const clean = cleanPath(path);
  if (clean !== path) return clean;
  if (path === '/') return '/ui/';
  return isSubtreeRoot(path) ? `${path}/` : undefined;
}

/** Whether a path has no empty, `.` or `..` segments. */
export function isCanonical(path: string): boolean {
  return !path.startsWith('/') || !/\/\/|\/\.{1,2}(\/|$)/.test(path);
}

function cleanPath(path: string): string {
  if (isCanonical(path)) return path;
  const segments: string[] = [];
  for (const segment of path.split('/')) {
    if (segment === '..') segments.pop();
    else if (segment !== '' && segment !== '.') segments.push(segment);
  }
  const trailing = /(\/|\/\.{1,2})$/.test(path) && segments.length > 0 ? '/' : '';
  return `/${segments.join('/')}${trailing}`;
}

/** Creates a 307 that keeps the query; as in Go, the reply to GET and HEAD has a small page with a link. */
export function redirectTo(method: string, target: string, search: string): Reply {
  const location = search === '' ? target : `${target}?${search}`;
  const headers = { Location: location };
  if (method !== 'GET' && method !== 'HEAD') return bytes('', headers, 307);
  const page = `<a href="${escapeHtml(location)}">Temporary Redirect</a>.\n\n`;
  return bytes(page, { ...headers, 'Content-Type': 'text/html; charset=utf-8' }, 307);
}
