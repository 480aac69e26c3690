import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { AGENT_DOCUMENT } from '../openapi/agent-document.js';
import { root } from '../workspace/workspace-dirs.js';

/** Where a result leads, as its page shows that place. */
interface Place {
  readonly href: string;
  /** The heading of the section. */
  readonly heading: string;
  /** The first cell, if the result leads to a row. */
  readonly row: string | undefined;
}

interface Name {
  readonly query: string;
  readonly fits: (place: Place) => boolean;
}

/** The keys or flags in the tables of a generated page, below their headings. */
function readEntries(page: string): readonly { readonly heading: string; readonly entries: readonly string[] }[] {
  return readFileSync(join(root, `docs/reference/${page}.md`), 'utf8')
    .split(/^#{2,3} /m)
    .slice(1)
    .map((section) => ({
      heading: section.slice(0, section.indexOf('\n')).replaceAll('`', ''),
      entries: section.match(/(?<=^\| `)[-a-z][^`=]*/gm) ?? [],
    }));
}

/** A name that several sections define may find the row of any. */
function rowNamed(page: string, query: string, entry: string, section?: string): Name {
  return {
    query,
    fits: ({ href, heading, row }) =>
      href.includes(`/reference/${page}.html#`) &&
      row?.split('=')[0] === entry &&
      (section === undefined ? heading !== 'Development mode' : heading === section),
  };
}

const sectionNamed = (page: string, query: string, section: string): Name => ({
  query,
  fits: ({ href, heading, row }) =>
    href.includes(`/reference/${page}.html#`) && heading === section && row === undefined,
});

const isCommand = (heading: string): boolean => /^[a-z]/.test(heading);
const commands = readEntries('commands');
const blocks = readEntries('configuration').filter(({ heading }) => heading !== 'Development mode');
const keys = new Set(blocks.flatMap(({ entries }) => entries));
const blockNames = blocks.map(({ heading }) => heading).filter((heading) => /^[a-z][^:]*$/.test(heading));
const routes = Object.entries(AGENT_DOCUMENT.paths);

const route = (path: string, method = ''): Name => ({
  query: `${method} ${path}`.trim(),
  fits: ({ href, heading }) =>
    href.includes('/reference/routes/') && heading.endsWith(` ${path}`) && heading.includes(method),
});

/** Every name of the generated reference, alone and with its block, command or method. */
export const DEFINED_NAMES: Readonly<Record<string, readonly Name[]>> = {
  keys: [
    // A name such as `rpc` is both a block and a key of another block. Alone, it means the block.
    ...[...keys].filter((key) => !blockNames.includes(key)).map((key) => rowNamed('configuration', key, key)),
    ...blockNames.map((name) => sectionNamed('configuration', name, name)),
    ...blocks
      .filter(({ heading }) => /^[a-z]/.test(heading))
      .flatMap(({ heading, entries }) => {
        const block = heading.replace(/:.*/, '').replace(/ "(.+)"/, '.$1');
        return entries.map((key) => rowNamed('configuration', `${block}.${key}`, key, heading));
      }),
  ],
  flags: [
    ...Array.from(new Set(commands.flatMap(({ entries }) => entries)), (flag) => rowNamed('commands', flag, flag)),
    ...commands
      .filter(({ heading }) => isCommand(heading))
      .flatMap(({ heading, entries }) =>
        entries.map((flag) => rowNamed('commands', `${heading} ${flag}`, flag, heading)),
      ),
  ],
  commands: commands
    .filter(({ heading }) => isCommand(heading))
    .flatMap(({ heading }) => [heading, `steppe ${heading}`].map((query) => sectionNamed('commands', query, heading))),
  routes: routes.flatMap(([path, methods]) => [
    route(path),
    ...Object.keys(methods).map((method) => route(path, method.toUpperCase())),
  ]),
};

/** Types each query into the search box of the page, without the pause and the excerpts that would make thousands of them slow. */
export async function findFirstResults(page: Page, queries: readonly string[]): Promise<readonly Place[]> {
  await page.evaluate('localStorage.setItem("vitepress:local-search-detailed-list", "false")');
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('searchbox').fill('job');
  await page.locator('.result mark').first().waitFor();
  const places = await page.evaluate<readonly Place[]>(`(async () => {
    const { setTimeout: original } = window;
    const nextTask = () => new Promise((resolve) => original(resolve));
    window.setTimeout = (callback) => original(callback);
    const box = document.querySelector('#localsearch-input');
    const documents = new Map();
    const places = [];
    for (const query of ${JSON.stringify(queries)}) {
      box.value = query;
      box.dispatchEvent(new Event('input'));
      // The box sets its timer in the first task, and shows the results in the second.
      await nextTask();
      await nextTask();
      const href = document.querySelector('a.result')?.href ?? location.href;
      const [address, anchor] = href.split('#');
      if (!documents.has(address)) documents.set(address, new DOMParser().parseFromString(await (await fetch(address)).text(), 'text/html'));
      const target = documents.get(address).getElementById(decodeURIComponent(anchor));
      let heading = target?.closest('table') ?? target;
      while (heading && !/^H\\d/.test(heading.tagName)) heading = heading.previousElementSibling;
      places.push({ href, heading: heading?.textContent.replace('\\u200b', '').trim() ?? '', row: target?.cells?.[0].textContent });
    }
    window.setTimeout = original;
    return places;
  })()`);
  await page.keyboard.press('Escape');
  return places;
}
