import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import type { Surface } from './surface.js';
import { EXAMPLE_FILES, USER_PAGES } from './user-docs.js';

type Exports = Surface['exports'];

const FENCE = /^ *(`{3,}).*\n([^]*?)^ *\1 *$/gm;
const ENTRY = String.raw`['"](@steppe/[\w/-]+|steppe(?:/worker)?)['"]`;
const ALIASES: Readonly<Record<string, string>> = { steppe: '@steppe/server', 'steppe/worker': '@steppe/worker' };
/** The docs describe these names as a group, as in "each built-in driver has its own token", instead of listing them. */
const GROUPS: Readonly<Record<string, RegExp>> = {
  '@steppe/client/di': /^Default|(?:Driver|Fingerprinter)$/,
  '@steppe/domain': /^(?:en|de)code(?:Acl|OneTimeToken|Node)/,
  '@steppe/gossip/simulation': /./,
  '@steppe/http/schema': /./,
};

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const withoutComments = (code: string): string => code.replaceAll(/\/\*[^]*?\*\/|^\s*\/\/.*$/gm, '');

/** The exports that the user docs import or mention. A mention that fits several entries counts for all of them. */
export function findDocumentedExports(exports: Exports): Exports {
  const entries = Object.keys(exports);
  const pages = USER_PAGES.map(({ path }) => path);
  const imported = new Set([...pages, ...EXAMPLE_FILES].flatMap((path) => importsIn(read(path))));
  const shown = new Set(imported);
  for (const path of pages) {
    const { inProse, inFragments } = mentionsIn(read(path));
    const ownPackage = /^(?:packages|apps)\//.test(path) ? `@steppe/${basename(dirname(path))}/` : undefined;
    for (const name of new Set([...inProse, ...inFragments])) {
      const all = entries.filter((entry) => exports[entry]?.includes(name));
      const own = all.filter((entry) => ownPackage !== undefined && `${entry}/`.startsWith(ownPackage));
      const used = all.filter((entry) => imported.has(`${entry} ${name}`));
      const candidates = inProse.includes(name) ? [own, used, all] : [own];
      for (const entry of candidates.find((list) => list.length > 0) ?? []) shown.add(`${entry} ${name}`);
    }
  }
  const shownOf = (entry: string): readonly string[] =>
    (exports[entry] ?? []).filter((name) => shown.has(`${entry} ${name}`) || GROUPS[entry]?.test(name));
  return Object.fromEntries(entries.map((entry) => [entry, shownOf(entry)]));
}

/** Returns `ENTRY NAME` for each import. */
function importsIn(code: string): readonly string[] {
  const matches = (pattern: string): readonly RegExpExecArray[] => [...code.matchAll(new RegExp(pattern, 'g'))];
  const pair = (entry = '', name = ''): string => `${ALIASES[entry] ?? entry} ${name}`;
  const named = matches(String.raw`\{([^{}]*)\}\s*(?:from\s*|=\s*(?:await import|require)\()${ENTRY}`).flatMap(
    ([, list = '', entry]) =>
      withoutComments(list)
        .split(',')
        .map((item) => pair(entry, /^\s*(?:type\s+)?([\w$]+)/.exec(item)?.[1])),
  );
  const ofNamespaces = matches(String.raw`import \* as (\w+) from ${ENTRY}`).flatMap(([, namespace, entry]) =>
    matches(String.raw`\b${namespace}\.([\w$]+)`).map(([, name]) => pair(entry, name)),
  );
  return [...named, ...ofNamespaces];
}

/** Finds the names in backticks, and those in fragments of code that leave out their imports. */
function mentionsIn(page: string): { readonly inProse: readonly string[]; readonly inFragments: readonly string[] } {
  const inProse = [...page.replaceAll(FENCE, '').matchAll(/`([^`\n]+)`/g)].flatMap(([, span = '']) =>
    (/^(?:new |await |\.\.\.)?([A-Za-z_$][\w$]*)(?:$|[(<[.])/.exec(span)?.slice(1) ?? []).concat(
      /[(<:|]/.test(span) ? namesIn(span) : [],
    ),
  );
  const inFragments = [...page.matchAll(FENCE)].flatMap(([block, , code = '']) =>
    /^ *`+[jt]s\b/.test(block) && !/^import /m.test(code) ? namesIn(withoutComments(code)) : [],
  );
  return { inProse, inFragments };
}

/** Finds the names that are called or capitalized. */
const namesIn = (code: string): readonly string[] =>
  Array.from(code.matchAll(/(?<![\w$./"'-])(?:[A-Z][\w$]*(?![\w$:-])|[a-z][\w$]*(?=\())/g), ([name]) => name);
