// @needs registry
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, Program } from '@steppe/testing';
import { Marked } from 'marked';
import { appendFileSync, cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Page } from 'playwright-core';
import { ConsoleBrowser, PHONE } from '../console/console-page.js';
import { DOCUMENTS } from '../docs/documents.js';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { Cluster } from '../kit/cluster.js';
import { finished, runProgram, steppePath } from '../kit/programs.js';
import { AGENT_DOCUMENT } from '../openapi/agent-document.js';
import { root } from '../workspace/workspace-dirs.js';
import { copyAll, expectPastable, UNUSUAL_BLOCKS } from './copying.js';
import { DEFINED_NAMES, findFirstResults } from './searching.js';

const GENERATED: ReadonlySet<string> = new Set(['.git', '.cache', '.turbo', 'node_modules', 'dist', 'tarballs']);
const LEADS = ['Agent API', 'Run the server', 'Use a package', 'Extend by DI'];
/** VitePress puts a button into each heading of its sidebar, and shows a shortcut that the search button's label lacks. */
const BARRIERS_OF_THEME = /^(?:nested-interactive|label-content-name-mismatch):/;
const MANUAL = DOCUMENTS.filter(({ path }) =>
  /^(?:docs\/.*|\w+|(?:packages|apps|examples)\/[^/]+\/README)\.md$/.test(path),
);

/** What a new user types, and the pages that answer it. */
const SEARCHES = [
  ['deploy node app', 'jobs/deploy'],
  ['environment variables', 'jobs/deploy'],
  ['https custom domain', 'jobs/production'],
  ['restore backup', 'operating/backups'],
  ['view logs', 'jobs/output'],
  ['rollback', 'jobs/production'],
  ['add a server', 'operating/servers|operating/machines'],
  ['cron job', 'jobs/periodic-and-dispatch|jobs/production'],
  ['slack alert', 'operating/notifications'],
  ['add a route', 'extending/routes'],
] as const;

/** What a user types without knowing the manual's words or a name's exact form, and the place that must come first. */
const LOOSE_SEARCHES = {
  'job pending': 'operating/troubleshooting.html#a-job-is-not-placed',
  'my allocation stays queued': 'operating/troubleshooting.html#a-job-is-not-placed',
  'leak in a worker': 'operating/diagnosing.html#a-slow-stuck-or-growing-agent',
  'move volume to another machine': 'operating/leaving.html#replacing-a-machine',
  'exec into container': 'reference/commands.html#alloc-exec',
  'open a shell in a running task': 'reference/commands.html#alloc-exec',
  'nomad job run --check-index=3': 'reference/commands.html#job-run.-check-index',
  bootstrap_exp: 'reference/configuration.html#server.bootstrap_expect',
  data_dir: 'reference/configuration.html#identity-and-process.data_dir',
  '/v1/job/:job_id/plan?diff=true': 'reference/routes/job.html#put-post-v1jobidplan',
};
const SMALL_PHONE = { viewport: { width: 375, height: 667 }, hasTouch: true };
const CLIPBOARD = { permissions: ['clipboard-read', 'clipboard-write'] };

const addressOf = (path: string): string => path.replace(/\.md$/, '.html').replace(/README\.html$/, '');
const heading = (page: Page, name: string) => page.getByRole('heading', { name, level: 1 }).waitFor();

/** @returns the addresses of the first three results */
async function search(page: Page, query: string): Promise<readonly string[]> {
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('searchbox').fill(query);
  await page.locator('.result mark').first().waitFor();
  return page.evaluate('[...document.querySelectorAll("a.result")].slice(0, 3).map((link) => link.href)');
}

describeWith(CHROMIUM, 'Chromium is not installed')('the site of a fresh clone', () => {
  const clone = createTempDirectory();
  const cluster = new Cluster();
  let browser: ConsoleBrowser;
  let server: Program;
  let url: string;

  beforeAll(async () => {
    cpSync(root, clone, { recursive: true, filter: (path) => path === root || !GENERATED.has(basename(path)) });
    writeFileSync(join(clone, 'docs/unusual.md'), ['# Blocks', ...UNUSUAL_BLOCKS.keys()].join('\n\n'));
    expect(await npm('setup').exit).toBe(0);
    expect(existsSync(join(clone, 'site/node_modules'))).toBe(false);
  });
  beforeAll(async () => {
    // Without npm in between, a signal reaches the server.
    server = new Program('scripts/do.mjs', ['docs', '--serve', '--base=/steppe', '--port=0'], { cwd: clone });
    await server.waitFor('/steppe/\n');
    url = /is at (\S+)/.exec(server.stdout)?.[1] ?? '';
    browser = await ConsoleBrowser.start();
  });
  afterAll(async () => {
    server.kill('SIGTERM');
    await Promise.all([server.exit, browser.stop(), cluster.stop()]);
  });

  const visit: ConsoleBrowser['visit'] = (address, use, options) =>
    browser.visit(address, use, { ...options, knownBarriers: BARRIERS_OF_THEME });
  const npm = (script: string): Program => new Program('npm', ['run', script], { cwd: clone, runner: [] });

  // Each visit also fails on a request to another host, an error of the page, and a barrier for its readers.
  test('leads with the Agent API and the three uses, and navigates as the index does', () =>
    visit(url, async (page) => {
      expect(await page.locator('.VPFeature .title').allInnerTexts()).toEqual(LEADS);
      await page.locator('.VPFeature', { hasText: 'Extend by DI' }).click();
      await heading(page, 'Extending Steppe');
      const sidebar = page.locator('.VPSidebar');
      expect((await sidebar.getByRole('link').allInnerTexts()).slice(0, 4)).toEqual(LEADS);
      const listed = await page.evaluate('[...document.querySelectorAll(".VPSidebar a")].map((link) => link.href)');
      const pages = MANUAL.filter(({ path }) => path.startsWith('docs/') && path !== 'docs/README.md');
      expect(listed).toEqual(expect.arrayContaining(pages.map(({ path }) => url + addressOf(path))));

      await page.locator('main a[href$=".ts.html"]').first().click();
      await heading(page, '.ts');
      const source = readFileSync(join(root, page.url().slice(url.length, -'.html'.length)), 'utf8');
      expect(await page.locator('main pre').textContent()).toBe(source.trimEnd());
      await sidebar.getByRole('link', { name: 'Agent API' }).first().click();
      await heading(page, 'Agent API');
    }));

  test('describes every route of the OpenAPI document', () =>
    visit(`${url}docs/reference/routes/`, async (page) => {
      const routes = (await page.locator('main td:first-child').allInnerTexts()).flatMap((title) => {
        const words = title.split(/,? /);
        return words.slice(0, -1).map((method) => `${method.toLowerCase()} ${words.at(-1)}`);
      });
      const described = Object.entries(AGENT_DOCUMENT.paths).flatMap(([path, methods]) =>
        Object.keys(methods).map((method) => `${method} ${path}`),
      );
      expect(routes.toSorted()).toEqual(described.toSorted());
      expect(await search(page, '/v1/node/{id}/drain')).toContainEqual(expect.stringContaining('/routes/node.html#'));
      await page.keyboard.press('Escape');
    }));

  test('has the text and the anchors that GitHub shows, on every page', () =>
    visit(url, async (page) => {
      const marked = new Marked({
        renderer: { html: ({ text }) => (text.startsWith('<!--') ? text : text.replaceAll('<', '&lt;')) },
      });
      const textOf = (html: string, selector: string): Promise<string[]> =>
        page.evaluate(`{
          const content = new DOMParser().parseFromString(${JSON.stringify(html)}, 'text/html').querySelector('${selector}');
          for (const added of content.querySelectorAll('.lang, .copied-text, .header-anchor')) added.remove();
          content.textContent.trim().split(/\\s+/);
        }`);
      for (const { path, anchors } of MANUAL) {
        const html = await (await fetch(url + addressOf(path))).text();
        const words = await textOf(await marked.parse(readFileSync(join(root, path), 'utf8')), 'body');
        expect([path, (await textOf(html, '.vp-doc')).slice(0, words.length)]).toEqual([path, words]);
        expect([path, [...anchors].filter((anchor) => !html.includes(` id="${anchor}"`))]).toEqual([path, []]);
      }
    }));

  test.each(SEARCHES)('finds "%s" among the first three results', (query, pages) =>
    visit(`${url}docs/concepts/glossary.html`, async (page) => {
      expect(await search(page, query)).toContainEqual(expect.stringMatching(`/docs/(${pages})\\.html`));
      await page.keyboard.press('Escape');
    }),
  );

  test.each(Object.entries(DEFINED_NAMES))('finds the definition of each of the %s first', (_kind, names) =>
    visit(`${url}docs/concepts/glossary.html`, async (page) => {
      const results = await findFirstResults(
        page,
        names.map(({ query }) => query),
      );
      expect(results.length).toBeGreaterThan(100);
      const misses = names.flatMap(({ query, fits }, at) =>
        results[at] !== undefined && fits(results[at]) ? [] : [[query, results[at]]],
      );
      expect(misses).toEqual([]);
    }),
  );

  test('understands other words for a task, and other forms of a name', () =>
    visit(`${url}docs/concepts/glossary.html`, async (page) => {
      const results = await findFirstResults(page, Object.keys(LOOSE_SEARCHES));
      expect(results.map(({ href }) => href)).toEqual(
        Object.values(LOOSE_SEARCHES).map((place) => `${url}docs/${place}`),
      );
    }));

  test('opens a key at its row, which a phone shows together with its meaning', () =>
    visit(
      `${url}docs/concepts/glossary.html`,
      async (page) => {
        await search(page, 'bootstrap_expect');
        await page.locator('a.result').first().click();
        await heading(page, 'Configuration keys');
        await page.waitForFunction(`{
          const { top, right, bottom } = document.getElementById('server.bootstrap_expect').getBoundingClientRect();
          top >= 0 && right <= innerWidth && bottom <= innerHeight;
        }`);
        for (const { path } of MANUAL.filter((each) => each.path.startsWith('docs/reference/'))) {
          await page.goto(url + addressOf(path));
          const hidden =
            '[...document.querySelectorAll("td")].filter((cell) => cell.getBoundingClientRect().right > innerWidth).length';
          expect([path, await page.evaluate(hidden)]).toEqual([path, 0]);
        }
      },
      SMALL_PHONE,
    ));

  test('copies what can be pasted, from every block of the manual', () =>
    visit(
      url,
      async (page) => {
        for (const { path, samples } of MANUAL.filter((each) => each.samples.length > 0)) {
          const copies = await copyAll(page, url + addressOf(path));
          expect([path, copies.length]).toEqual([path, samples.length]);
          for (const [at, sample] of samples.entries()) expectPastable(path, sample, copies[at]);
        }
      },
      CLIPBOARD,
    ));

  test('copies unusual commands whole, with a button that needs no hovering', () =>
    visit(
      url,
      async (page) => {
        expect(await copyAll(page, `${url}docs/unusual.html`)).toEqual([...UNUSUAL_BLOCKS.values()]);
        await page.mouse.move(0, 0);
        await page.reload();
        expect(await page.evaluate('getComputedStyle(document.querySelector("button.copy")).opacity')).toBe('1');
      },
      { ...CLIPBOARD, ...SMALL_PHONE },
    ));

  test('leads through every page of the sidebar, in the order of its sections', () =>
    visit(`${url}docs/`, async (page) => {
      const listed = await page.evaluate<string[]>(
        '[...document.querySelectorAll(".VPSidebar a")].map((link) => link.href)',
      );
      const pages = listed.slice(LEADS.length);
      for (const [at, address] of pages.entries()) {
        const html = await (await fetch(address)).text();
        const neighbours = ['prev', 'next'].map((side) => {
          const href = new RegExp(`pager-link ${side}" href="(.+?)"`).exec(html)?.[1];
          return href && new URL(href, url).href;
        });
        expect([address, ...neighbours]).toEqual([address, pages[at - 1], pages[at + 1]]);
      }
    }));

  test('scrolls the sidebar to the current page, after loading and after following a link', () =>
    visit(`${url}docs/reference/agent-api.html`, async (page) => {
      const inSight = (name: string) =>
        page.waitForFunction(`{
          const item = [...document.querySelectorAll('.VPSidebarItem.is-active > .item')].at(-1);
          const { x, y, height } = item?.getBoundingClientRect() ?? {};
          item?.textContent === '${name}' && item.contains(document.elementFromPoint(x + 5, y + height / 2));
        }`);
      await inSight('Agent API');
      await page.getByRole('link', { name: 'Run the server' }).first().click();
      await inSight('A first job');
    }));

  test('has a menu and a search on a phone, and no page scrolls sideways', () =>
    visit(
      `${url}docs/`,
      async (page) => {
        await page.getByRole('button', { name: 'Menu' }).click();
        await page.locator('.VPSidebar').getByRole('link', { name: 'A first job' }).click();
        await heading(page, 'first job');
        const [first = ''] = await search(page, 'restore backup');
        await page.locator('a.result').first().click();
        await page.waitForURL(first);
        for (const { path } of MANUAL) {
          await page.goto(url + addressOf(path));
          expect([path, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([path, 390]);
        }
      },
      PHONE,
    ));

  test('is deployed by `steppe deploy`, and serves a deep link', async () => {
    const agent = cluster.add({ isDev: true });
    await agent.start();
    await agent.waitForNodes(1);
    const options = { cwd: join(clone, 'site'), environment: { STEPPE_ADDR: agent.url } };
    const { text } = await finished(runProgram(steppePath, ['deploy'], options));
    expect(text).toContain('is running at:');
    const deployed = /running at:\s+(\S+)/.exec(text)?.[1];
    await visit(new URL('docs/reference/agent-api.html#pprof', deployed).href, async (page) => {
      await heading(page, 'Agent API');
      expect(await search(page, 'slack')).toContainEqual(expect.stringContaining('/notifications.html'));
      await page.keyboard.press('Escape');
    });
    expect((await fetch(new URL('docs/absent.html', deployed))).status).toBe(404);
  });

  test('answers an unknown address with a page', async () => {
    const reply = await fetch(`${url}docs/absent.html`);
    expect([reply.status, await reply.text()]).toEqual([404, expect.stringContaining('<title>404')]);
  });

  test('is not built with a broken link or anchor', async () => {
    appendFileSync(join(clone, 'docs/design.md'), '\n[A page](absent.md) and [a heading](README.md#absent).\n');
    const build = npm('docs:build');
    expect(await build.exit).toBe(1);
    expect(build.stderr).toContain('docs/design.md: broken link to absent.md\n');
    expect(build.stderr).toContain('docs/design.md: broken link to README.md#absent\n');
  });
});
