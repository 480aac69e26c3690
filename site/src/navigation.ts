// The navigation follows the headings and tables of the manual's index.
import { addressOf, resolveLink } from './pages.js';
import { read } from './repository.js';

const INDEX = 'docs/README.md';

export interface Item {
  /** HTML. */
  readonly text: string;
  readonly link?: string;
  readonly details?: string;
  readonly collapsed?: boolean;
  readonly items?: readonly Item[];
}

/** @param children - further pages, by the address of the page below which they appear */
export function readNavigation(children: Readonly<Record<string, readonly Item[]>>): readonly Item[] {
  const linksIn = (cell: string): readonly Item[] =>
    Array.from(cell.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g), ([, text = '', href = '']) => {
      const link = addressOf(resolveLink(INDEX, href).target);
      const items = children[link];
      return { text: toHtml(text), link, ...(items !== undefined && { items, collapsed: true }) };
    });
  // A row is either a page with its description, or a task with its pages.
  const itemOf = ([, first = '', second = '']: RegExpMatchArray): Item => {
    const [page] = linksIn(first);
    if (page === undefined) return { text: toHtml(first), collapsed: true, items: linksIn(second) };
    return { ...page, details: toHtml(second) };
  };
  const [, ...sections] = read(INDEX).split(/^## /m);
  return sections.map((section, position) => ({
    text: section.slice(0, section.indexOf('\n')),
    collapsed: position > 1,
    items: [...section.matchAll(/^\| (.+?) \| (.+) \|$/gm)].slice(1).map(itemOf),
  }));
}

/**
 * The front matter that links each page to its neighbours. A page that is listed twice counts at its last place, which is in
 * its own section. VitePress would take the shortcut at the top, and skip the page in that section.
 */
export function linkNeighbours(sidebar: readonly Item[]): ReadonlyMap<string | undefined, object> {
  const flatten = ({ text, link, items = [] }: Item): readonly Item[] => [
    ...(link === undefined ? [] : [{ text, link }]),
    ...items.flatMap(flatten),
  ];
  const listed = sidebar.flatMap(flatten);
  const pages = listed.filter((page) => page === listed.findLast(({ link }) => link === page.link));
  return new Map(pages.map(({ link }, at) => [link, { prev: pages[at - 1] ?? false, next: pages[at + 1] ?? false }]));
}

const toHtml = (text: string): string => text.replaceAll('<', '&lt;').replaceAll(/`([^`]+)`/g, '<code>$1</code>');
