import { findAddresses } from '@steppe/values';
import { formatGoTime } from '../formats/go-time.js';
import { goFunction, goVariadic, type GoFunctions } from '../values/go-function.js';
import { knownValue } from './data/known-value.js';
import type { TemplateContext } from './template-context.js';

/** Functions for the clock, the addresses and the files of the node. */
export const nodeFunctions = ({ data, files, interfaces, now }: TemplateContext): GoFunctions => ({
  timestamp: goVariadic([], 'string', (...layouts) => {
    if (layouts.length > 1) {
      throw new Error(`timestamp: wrong number of arguments, expected 0 or 1, but got ${layouts.length}`);
    }
    const [layout = '2006-01-02T15:04:05Z07:00'] = layouts;
    return layout === 'unix' ? `${Math.floor(now() / 1000)}` : formatGoTime(layout, now());
  }),
  sockaddr: goFunction(['string'], (expression) => {
    // A lookup by interface name skips loopback addresses.
    const isByName = /^\s*GetInterfaceIP/.test(expression);
    return findAddresses(expression, () => interfaces().filter(({ internal }) => !(isByName && internal)));
  }),
  file: goFunction(['string'], (path) => {
    if (path === '') return '';
    return knownValue(data.read({ kind: 'file', path: pathOnNode(path, files) }), '');
  }),
});

function pathOnNode(path: string, files: TemplateContext['files']): string {
  if (files === undefined) return path;
  if (!path.startsWith('/')) return `${files.folder}/${path}`;
  const mount = Object.entries(files.mounts ?? {}).find(([name]) => path === name || path.startsWith(`${name}/`));
  return mount === undefined ? path : mount[1] + path.slice(mount[0].length);
}
