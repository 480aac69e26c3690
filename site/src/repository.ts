// The files of the repository as Markdown.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { extname, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const API_REPORT = 'test/api-report';
const LANGUAGES: ReadonlySet<string> = new Set(['ts', 'js', 'json', 'hcl', 'yml', 'yaml', 'sh']);

export const pathOnDisk = (path: string): string => join(root, path);
export const read = (path: string): string => readFileSync(pathOnDisk(path), 'utf8');
export const exists = (path: string): boolean => !path.startsWith('..') && existsSync(pathOnDisk(path));
export const isDirectory = (path: string): boolean => exists(path) && statSync(pathOnDisk(path)).isDirectory();

const list = (directory: string): readonly string[] =>
  readdirSync(pathOnDisk(directory)).filter((name) => !/^(?:\.|node_modules$|dist$)/.test(name));

const markdownBelow = (directory: string): readonly string[] =>
  list(directory)
    .map((name) => `${directory}/${name}`)
    .flatMap((path) => (isDirectory(path) ? markdownBelow(path) : path.endsWith('.md') ? [path] : []));

/** The pages that the site has even if nothing links to them. */
export const listManual = (): readonly string[] => [
  ...list('.').filter((name) => name.endsWith('.md')),
  ...markdownBelow('docs'),
  ...['packages', 'apps', 'examples']
    .flatMap((parent) => list(parent).map((name) => `${parent}/${name}`))
    .filter((path) => isDirectory(path) && exists(`${path}/README.md`))
    .map((directory) => `${directory}/README.md`),
];

/** A page as it is, a directory as a list of links, and any other file as a block of code. */
export function readAsMarkdown(path: string): string {
  if (path.endsWith('.md'))
    return read(path).replaceAll(/^(```[^]*?^```)|^<!--[^]*?-->$/gm, '$1') + declarationsOf(path);
  if (isDirectory(path)) {
    return [`# \`${path}\``, ...list(path).map((name) => `- [\`${name}\`](/${path}/${name})`)].join('\n');
  }
  const ending = extname(path).slice(1).replace('mjs', 'js');
  const fence = '`'.repeat(8);
  return `# \`${path}\`\n\n${fence}${LANGUAGES.has(ending) ? ending : 'txt'}\n${read(path).trimEnd()}\n${fence}\n`;
}

/** A section for the README of a package, with links to the declarations of its public entries. */
function declarationsOf(path: string): string {
  const name = /^(?:packages|apps)\/([^/]+)\/README\.md$/.exec(path)?.[1];
  const links = list(API_REPORT)
    .filter((file) => file.split('.')[0] === name)
    .map((file) => `- [\`@steppe/${posix.basename(file, '.api.txt').replaceAll('.', '/')}\`](/${API_REPORT}/${file})`);
  return links.length === 0
    ? ''
    : `\n\n## Type declarations\n\n${links.toSorted((a, b) => a.length - b.length).join('\n')}\n`;
}
