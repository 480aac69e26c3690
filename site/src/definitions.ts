// Finds where the generated reference defines each key, variable, command, flag and route.
import type { Token } from 'vitepress';
import type { Definition } from './ranking.js';

/** The names of a definition, the most exact first. */
type Names = readonly string[];

interface Reference {
  readonly path: RegExp;
  /** The names that a heading defines. */
  readonly ofHeading: (heading: string) => readonly Names[];
  /** The names of a key or flag below that heading. */
  readonly ofEntry?: (heading: string, entry: string) => Names;
}

const REFERENCES: readonly Reference[] = [
  {
    path: /^docs\/reference\/configuration\.md$/,
    ofHeading: (heading) => (/^## `[^`]+`$/.test(heading) ? [[blockOf(heading).join('.'), ...codesIn(heading)]] : []),
    ofEntry: (heading, key) => {
      const path = [...blockOf(heading), ...key.split('.')];
      // An end such as `path` is a word of the guides rather than a name.
      const ends = path.map((_, from) => path.slice(from).join('.')).filter((end) => /[._]/.test(end));
      return [path.join('.'), key, ...ends];
    },
  },
  {
    path: /^docs\/reference\/commands\.md$/,
    ofHeading: (heading) => (heading.startsWith('### ') ? [[heading.slice(4)]] : []),
    ofEntry: (heading, flag) => [
      ...(heading.startsWith('### ') ? [`${heading.slice(4)} ${flag}`] : []),
      flag,
      ...(/\w-/.test(flag) ? [flag.slice(1)] : []),
    ],
  },
  {
    path: /^docs\/reference\/routes\//,
    ofHeading: (heading) =>
      codesIn(heading).map((route) => {
        const words = route.toLowerCase().split(/,? /);
        const path = words.pop() ?? '';
        return [path, ...words.map((method) => `${method} ${path}`)];
      }),
  },
];

/** Lists the definitions of a page, and gives their rows anchors, so that a result lands on its row. */
export function markDefinitions(path: string, address: string, tokens: readonly Token[]): readonly Definition[] {
  const { ofHeading, ofEntry } = REFERENCES.find((reference) => reference.path.test(path)) ?? {};
  if (ofHeading === undefined) return [];
  const definitions: Definition[] = [];
  const mentions: Definition[] = [];
  const page = tokens[1]?.content ?? '';
  let [heading, section, anchor, hasEffects] = ['', '', '', false];
  for (const [position, token] of tokens.entries()) {
    const text = tokens[position + 1]?.content ?? '';
    const define = (title: string, names: Names, id: string, titles = [page, section]): Definition => ({
      id: `${address}#${id}`,
      title,
      titles,
      names,
    });
    if (token.type === 'heading_open') {
      [heading, section, anchor] = [`${token.markup} ${text}`, text.replaceAll('`', ''), token.attrGet('id') ?? ''];
      definitions.push(...ofHeading(heading).map((names) => define(section, names, anchor, [page])));
    }
    if (ofEntry === undefined) continue;
    // Tables that do not end with an effect only repeat keys, such as the defaults of development mode.
    if (token.type === 'th_open') hasEffects = text === 'Effect';
    if (token.type === 'tr_open' && hasEffects && tokens[position + 1]?.type === 'td_open') {
      const [first = '', second = ''] = [2, 5].map((cell) => tokens[position + cell]?.content);
      const entries = [...codesIn(first), ...(/^`[A-Z_]+`$/.test(second) ? codesIn(second) : [])];
      const id = `${anchor}.${entries[0]}`;
      token.attrSet('id', id);
      definitions.push(...entries.map((entry) => define(entry, ofEntry(heading, entry), id)));
    }
    if (token.type !== 'paragraph_open') continue;
    const alias = /Alias: `steppe (.+?)`/.exec(text)?.[1];
    if (alias !== undefined) mentions.push(define(section, [alias], anchor, [page]));
    if (/^(?:Accepted without effect|\[Common flags\])/.test(text)) {
      mentions.push(...codesIn(text).map((flag) => define(flag, ofEntry(heading, flag), anchor)));
    }
  }
  return [...definitions, ...mentions];
}

/** The spans of code in Markdown, without the values of flags. */
const codesIn = (markdown: string): readonly string[] =>
  Array.from(markdown.matchAll(/`([^`=]+)[^`]*`/g), ([, code = '']) => code);

/** The path of the block that a heading such as `plugin "exec"` names. Keys below other headings are at the top level. */
const blockOf = (heading: string): readonly string[] => codesIn(heading)[0]?.match(/\w+/g) ?? [];
