import { posix } from 'node:path';
import { goFunction, type GoFunctions } from '../../values/go-function.js';
import { anyMap, type GoFunction, type GoMap } from '../../values/go-value.js';

const convert = (work: (path: string) => string | boolean): GoFunction => goFunction(['string'], work);

const clean = (path: string): string => posix.normalize(path).replace(/(?<=.)\/$/, '');

const base = convert((path) => (path === '' ? '.' : posix.basename(path) || '/'));
const dir = convert((path) => clean(path.slice(0, path.lastIndexOf('/') + 1)));
const ext = convert((path) => /\.[^./]*$/.exec(path)?.[0] ?? '');
const isAbs = convert((path) => path.startsWith('/'));

const URL_PARTS = /^(?:([a-zA-Z][a-zA-Z\d+.-]*):)?(?:\/\/(?:([^/?#@]*)@)?([^/?#]*))?([^?#]*)(?:\?([^#]*))?(?:#(.*))?/s;

function parseUrl(text: string): GoMap {
  const [, scheme = '', userinfo = '', host = '', path = '', query = '', fragment = ''] = URL_PARTS.exec(text) ?? [];
  // Only URLs such as `mailto:a@b` have an opaque part.
  const isOpaque = scheme !== '' && host === '' && !path.startsWith('/');
  return anyMap([
    ['scheme', scheme.toLowerCase()],
    ['userinfo', userinfo],
    ['host', host],
    ['hostname', host.replace(/:\d*$/, '').replace(/^\[(.*)\]$/, '$1')],
    ['path', isOpaque ? '' : decodePart(path)],
    ['opaque', isOpaque ? path : ''],
    ['query', query],
    ['fragment', decodePart(fragment)],
  ]);
}

function decodePart(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new Error(`unable to parse url: invalid URL escape in "${text}"`);
  }
}

const encodePart = (text = ''): string =>
  encodeURI(text).replace(/[?#;,[\]]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);

function joinUrl({ entries }: GoMap): string {
  const read = (name: string): string => {
    const value = entries.get(name) ?? '';
    if (typeof value !== 'string') throw new Error(`unable to parse ${name} key, must be of type string`);
    return value;
  };
  const prefixed = (before: string, text = '', after = ''): string => (text === '' ? '' : before + text + after);
  const [scheme, host, path, userinfo] = ['scheme', 'host', 'path', 'userinfo'].map(read);
  const hasAuthority = (scheme || host || userinfo) && (host || path || userinfo);
  const authority = hasAuthority ? `//${prefixed('', userinfo, '@')}${host}` : '';
  const isApart = host !== '' && path !== '' && !path?.startsWith('/');
  const middle = read('opaque') || `${authority}${isApart ? '/' : ''}${encodePart(path)}`;
  return `${prefixed('', scheme, ':')}${middle}${prefixed('?', read('query'))}${prefixed('#', encodePart(read('fragment')))}`;
}

/** Sprig's functions for paths and URLs. */
export const SPRIG_PATHS: GoFunctions = {
  base,
  dir,
  clean: convert(clean),
  ext,
  isAbs,
  osBase: base,
  osDir: dir,
  osClean: convert(clean),
  osExt: ext,
  osIsAbs: isAbs,
  urlParse: goFunction(['string'], parseUrl),
  urlJoin: goFunction(['map[string]interface {}'], joinUrl),
};
