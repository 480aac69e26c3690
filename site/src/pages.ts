// Renders the manual and all that it links to. VitePress gets finished HTML, so Vue never reads a page as a template.
import { slug } from 'github-slugger';
import { posix } from 'node:path';
import { createMarkdownRenderer, disposeMdItInstance, type MarkdownRenderer, type Token } from 'vitepress';
import { copiedText } from './copied-text.js';
import { markDefinitions } from './definitions.js';
import type { Definition } from './ranking.js';
import { exists, isDirectory, listManual, readAsMarkdown } from './repository.js';

export interface Page {
  readonly title: string;
  readonly html: string;
  readonly definitions: readonly Definition[];
}

interface Link {
  readonly from: string;
  readonly href: string;
  readonly target: string;
  readonly anchor: string | undefined;
}

/** Files that are copied instead of rendered. The manual cites hundreds of tests, which would double the time of a build. */
const COPIED = /\.(?:png|svg|jpg|(?:test|prop|sim)\.ts)$/;

/** GitHub's Markdown, without the syntax that VitePress adds, and with `<name>` as text. */
const MARKDOWN = {
  html: false,
  attrs: { disable: true },
  anchor: { slugify: slug },
  theme: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
};

/** The address of a file of the repository on the site. */
export function addressOf(path: string): string {
  if (COPIED.test(path)) return path.endsWith('.ts') ? `/${path}.txt` : `/${path}`;
  return `/${path.replace(/\.md$/, '')}.html`.replace(/\/README\.html$/, '/');
}

/** The file to which a link in a page leads. As on GitHub, a directory stands for its README. */
export function resolveLink(from: string, href: string): Link {
  const [file = '', anchor] = decodeURI(href).split('#');
  const path = file === '' ? from : posix.join(file.startsWith('/') ? '.' : posix.dirname(from), file, '.');
  const readme = posix.join(path, 'README.md');
  return { from, href, anchor, target: isDirectory(path) && exists(readme) ? readme : path };
}

/**
 * @param generated - Markdown by its path, which is used in place of a file
 * @returns the pages by the path of their source, and the paths of the files to copy
 * @throws an `Error` that lists all broken links
 */
export async function renderPages(
  generated: ReadonlyMap<string, string>,
  base: string,
): Promise<{ pages: ReadonlyMap<string, Page>; copies: readonly string[] }> {
  const markdown = await createMarkdownRenderer('.', MARKDOWN, base);
  markdown.disable(['emoji', 'snippet', 'toc']);
  offerCopies(markdown);
  const paths = new Set([...listManual(), ...generated.keys()]);
  const pages = new Map<string, Page>();
  const anchors = new Set<string>();
  const links: Link[] = [];

  const visit = (path: string, token: Token): void => {
    token.children?.forEach((child) => visit(path, child));
    if (token.type === 'heading_open') anchors.add(`${path}#${token.attrGet('id')}`);
    const attribute = token.type === 'image' ? 'src' : 'href';
    const href = token.attrGet(attribute);
    if (href === null || /^[a-z]+:/.test(href)) return;
    const link = resolveLink(path, href);
    links.push(link);
    if (exists(link.target)) paths.add(link.target);
    if (href.startsWith('#')) return;
    // VitePress adds the base to links, but not to images.
    const prefix = token.type === 'image' ? base.slice(0, -1) : '';
    token.attrSet(attribute, prefix + addressOf(link.target) + (link.anchor === undefined ? '' : `#${link.anchor}`));
  };

  // The loop also reaches the paths that it adds.
  for (const path of paths) {
    if (COPIED.test(path)) continue;
    const text = generated.get(path) ?? readAsMarkdown(path);
    const tokens = markdown.parse(text, {});
    for (const token of tokens) visit(path, token);
    const title = /^# (.+)/m.exec(text)?.[1]?.replaceAll('`', '') ?? path;
    labelCells(tokens);
    const definitions = markDefinitions(path, base + addressOf(path).slice(1), tokens);
    pages.set(path, { title, definitions, html: withBreaks(markdown.renderer.render(tokens, markdown.options, {})) });
  }
  // VitePress would go on using this renderer.
  disposeMdItInstance();

  const broken = links.filter(({ target, anchor }) =>
    anchor === undefined ? !paths.has(target) : !anchors.has(`${target}#${anchor}`),
  );
  if (broken.length > 0) throw new Error(broken.map(({ from, href }) => `${from}: broken link to ${href}`).join('\n'));
  return { pages, copies: [...paths].filter((path) => COPIED.test(path)) };
}

/** VitePress copies the second element after the button, so a hidden element in that place decides what the clipboard gets. */
function offerCopies({ renderer: { rules }, utils }: MarkdownRenderer): void {
  const { fence } = rules;
  rules.fence = (tokens, position, ...rest) => {
    const { info = '', content = '' } = tokens[position] ?? {};
    const html = fence(tokens, position, ...rest);
    const text = copiedText(info, content);
    if (text === undefined) return html;
    if (text === '') return html.replace(/<button.*?<\/span>/, '');
    // In the classes of shells, VitePress would also cut `> ` from the start of each line.
    return html
      .replace(/language-\w+/, 'language-console')
      .replace('<pre', () => `<span class="copied-text" hidden>${utils.escapeHtml(text)}</span><pre`);
  };
}

/** Gives each cell the title of its column, because a phone shows the cells of a row one below the other. */
function labelCells(tokens: readonly Token[]): void {
  let titles: string[] = [];
  let cells = 0;
  for (const [position, token] of tokens.entries()) {
    if (token.type === 'table_open') [titles, cells] = [[], 0];
    if (token.type === 'th_open')
      titles.push(tokens[position + 1]?.children?.map(({ content }) => content).join('') ?? '');
    if (token.type === 'td_open') token.attrSet('data-label', titles[cells++ % titles.length] ?? '');
  }
}

/** Lets long keys and paths in tables wrap, which would otherwise push the last column out of sight. */
const withBreaks = (html: string): string =>
  html.replaceAll(/<td.*/g, (cell) =>
    cell.replaceAll(/(?<=<code>)[^<]{21,}/g, (code) => code.replaceAll(/(?<=\w[._/])(?=[\w{])/g, '<wbr>')),
  );
