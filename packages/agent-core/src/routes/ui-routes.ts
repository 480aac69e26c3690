import { apiError, bytes, defineRoute, type HttpRouteContribution, type Reply, type ReplyHeaders } from '@steppe/http';
import { escapeHtml } from '@steppe/values/internal';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import type { ConsoleEntries } from '../console/console-entries.js';

const HTML = 'text/html; charset=utf-8';
/** Begins with Nomad's text. */
const NO_UI =
  '<html><p>Nomad UI is disabled</p><p>This agent has no console. Servers have one, unless ui.enabled is false.</p></html>';
const PAGE = 'index.html';
const ROOT = '/ui/';

/** Media types of the files that the console consists of. */
const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.woff2': 'font/woff2',
};

/**
 * The console loads nothing from other servers, and runs only its own script files.
 * @param nonce - marks the style elements that the page creates itself
 */
const policy = (nonce: string): string =>
  [
    "default-src 'none'",
    "script-src 'self'",
    `style-src 'self' 'nonce-${nonce}'`,
    "img-src 'self'",
    "font-src 'self'",
    "connect-src 'self'",
    "base-uri 'self'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join('; ');
const SECURITY_HEADERS: ReplyHeaders = { 'X-Content-Type-Options': 'nosniff', 'Referrer-Policy': 'no-referrer' };
const PAGE_HEADERS: ReplyHeaders = {
  ...SECURITY_HEADERS,
  'Content-Type': HTML,
  'Cache-Control': 'no-cache',
};

/** Settings that are injected into the console's page. */
export interface ConsoleOptions {
  /** Whether users sign in. Default: no. */
  readonly aclEnabled?: boolean;
  /** Region of the agent. */
  readonly region?: string;
  /** Contributed links and pages. */
  readonly entries?: ConsoleEntries;
}

/**
 * `/ui/`: the web console. Without its files, or if the configuration turns it off, a page that Nomad's tools recognize says
 * that there is none.
 */
export class UiRoutes implements HttpRouteContribution {
  readonly #directory: string | undefined;
  readonly #options: ConsoleOptions;
  /** Files by name, read on first use. */
  #files: ReadonlyMap<string, Uint8Array> | undefined;
  /** The rendered page, by the depth of its URL path. */
  readonly #pages = new Map<number, string>();

  /** @param directory - the built console */
  constructor(directory?: string, options: ConsoleOptions = {}) {
    this.#directory = directory;
    this.#options = options;
  }

  readonly routes = [
    defineRoute({
      path: '/ui/*',
      methods: ['GET', 'HEAD'],
      summary: 'Show the web console.',
      describes: { reply: [{ media: 'text/html' }, ...Object.values(TYPES).map((type) => ({ media: mediaOf(type) }))] },
      acl: undefined,
      handle: ({ path, url }) => this.#reply(path['*'] ?? '', depthOf(url)),
    }),
  ];

  #reply(path: string, depth: number): Reply {
    if (this.#directory === undefined) return bytes(NO_UI, { 'Content-Type': HTML });
    this.#files ??= readUiFiles(this.#directory);
    const type = TYPES[extname(path)];
    const file = type === undefined ? undefined : (this.#files.get(path) ?? this.#options.entries?.module(path));
    if (file !== undefined && type !== undefined) {
      // These files have a content hash in their names.
      const headers = {
        ...SECURITY_HEADERS,
        'Content-Type': type,
        'Cache-Control': 'public, max-age=31536000, immutable',
      };
      return { kind: 'bytes', status: 200, body: file, headers, isShared: true };
    }
    if (type !== undefined && !path.includes('/')) throw apiError('OBJECT_TYPE_UNKNOWN');
    const nonce = randomBytes(16).toString('base64');
    const page = this.#page(depth).replace('NONCE', nonce);
    return bytes(page, { ...PAGE_HEADERS, 'Content-Security-Policy': policy(nonce) });
  }

  /**
   * The page refers to its files by relative URLs, so that it also works when the API is mounted under a path prefix.
   */
  #page(depth: number): string {
    const known = this.#pages.get(depth);
    if (known !== undefined) return known;
    const text = Buffer.from(this.#files?.get(PAGE) ?? '').toString('utf8');
    const { aclEnabled = false, region = '', entries } = this.#options;
    const page = text
      .replace('BASE', depth === 0 ? './' : '../'.repeat(depth))
      .replace('ACL', aclEnabled ? 'on' : 'off')
      .replace('ENTRIES', (entries?.all.length ?? 0) > 0 ? 'on' : 'off')
      .replace('REGION', () => escapeHtml(region));
    // Bounds the cache: the console's own links are only a few segments deep.
    if (depth <= MAX_DEPTH) this.#pages.set(depth, page);
    return page;
  }
}

const MAX_DEPTH = 4;

/** The depth of a URL path below `/ui/`. Browsers do not count the encoded slashes in the names of jobs. */
function depthOf(url: string): number {
  const [path = ''] = url.split('?');
  return path.slice(path.indexOf(ROOT) + ROOT.length).split('/').length - 1;
}

const mediaOf = (type: string): string => type.replace(/;.*/, '');

const readUiFiles = (directory: string): ReadonlyMap<string, Uint8Array> =>
  new Map(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name))]));
