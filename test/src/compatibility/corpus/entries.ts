import { readTextArchives } from '@steppe/testing';
import { join } from 'node:path';
import { root } from '../../workspace/workspace-dirs.js';

export const CORPUS = join(root, 'test/compatibility/corpus');

/** What an entry has done, or why it has not worked. */
export type Result = { readonly value: unknown } | { readonly error: string };
/** By `KIND/NAME`. */
export type Results = Readonly<Record<string, Result>>;

/** The files of one kind, by name. */
export const readEntries = (kind: 'extensions' | 'tasks' | 'programs' | 'scripts'): Readonly<Record<string, string>> =>
  Object.fromEntries(Array.from(readTextArchives(join(CORPUS, kind)), ([name, bytes]) => [name, bytes.toString()]));

/** The source of each extension's module, by its name. */
export function readExtensions(): ReadonlyMap<string, string> {
  const { imports = '', ...files } = readEntries('extensions');
  const bodies = Object.entries(files).filter(([file]) => file.endsWith('.mjs'));
  return new Map(bodies.map(([file, body]) => [file.slice(0, -4), moduleOf(file.slice(0, -4), imports, body)]));
}

const moduleOf = (name: string, imports: string, body: string): string => `${imports}
export default () => new ContainerModule(({ bind, onActivation }) => {
const show = (value) => provide(bind(HttpRouteContribution), { state: StateStore }, (deps) => ({ routes: [route('/v1/corpus/${name}', () => value(deps))] }));
${body}});
`;
