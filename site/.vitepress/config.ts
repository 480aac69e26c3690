import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { describeRoutes, ROUTES, type ApiDocument } from '../src/http-reference.js';
import { linkNeighbours, readNavigation } from '../src/navigation.js';
import { addressOf, renderPages } from '../src/pages.js';
import { pathOnDisk, read } from '../src/repository.js';
import { MINI_SEARCH, searchedPart } from '../src/search.js';

const base = process.env['STEPPE_SITE_BASE'] ?? '/';
const srcDir = pathOnDisk('site/.cache/pages');
const routes = describeRoutes(JSON.parse(read('site/.cache/openapi.json')) as ApiDocument);
const { pages, copies } = await renderPages(routes, base);

const sidebar = readNavigation({
  '/docs/reference/http-api.html': Array.from(routes.keys(), (path) => ({
    text: pages.get(path)?.title.replace('Routes: ', '') ?? path,
    link: addressOf(path),
  })),
});
const neighbours = linkNeighbours(sidebar);
const leads = sidebar[0]?.items ?? [];
const [, description = ''] = /^# .+\n\n(.+?\.)/.exec(read('README.md')) ?? [];
const frontPage = {
  layout: 'home',
  titleTemplate: false,
  hero: {
    name: 'Steppe',
    tagline: description,
    actions: [
      { text: 'Deploy a first app', link: '/docs/start/first-app.html' },
      { text: 'The manual', link: '/docs/', theme: 'alt' },
      { text: 'All routes', link: addressOf(ROUTES), theme: 'alt' },
    ],
  },
  features: leads.map(({ text, link, details }) => ({ title: text, link, details })),
};

rmSync(srcDir, { recursive: true, force: true });
const searched = new Map<string, string>();
for (const [path, { title, html }] of pages) {
  const file = addressOf(path)
    .slice(1)
    .replace(/(?<=^|\/)$/, 'index.html')
    .replace(/html$/, 'md');
  const frontMatter = JSON.stringify({
    title,
    ...neighbours.get(addressOf(path)),
    ...(path === 'README.md' && frontPage),
  });
  const script = `<script setup>import html from ${JSON.stringify(`/${file}.txt?raw`)}</script>`;
  stage(file, `---\n${frontMatter}\n---\n${script}\n\n<div v-html="html"></div>\n`);
  stage(`${file}.txt`, html);
  searched.set(file, searchedPart(path, html));
}
// The byte order mark tells browsers the encoding of a text file.
for (const path of copies) {
  stage(`public${addressOf(path)}`, path.endsWith('.ts') ? `\uFEFF${read(path)}` : readFileSync(pathOnDisk(path)));
}
stage('public/icon.svg', read('apps/console/src/icon.svg'));
stage('definitions.json', JSON.stringify([...pages.values()].flatMap(({ definitions }) => definitions)));

function stage(file: string, content: string | Buffer): void {
  mkdirSync(dirname(`${srcDir}/${file}`), { recursive: true });
  writeFileSync(`${srcDir}/${file}`, content);
}

export default {
  title: 'Steppe',
  description,
  base,
  srcDir,
  outDir: 'dist',
  cacheDir: '.cache/vite',
  metaChunk: true,
  head: [['link', { rel: 'icon', href: `${base}icon.svg` }]],
  vite: {
    // The search index is one large chunk, which loads when the search opens.
    build: { chunkSizeWarningLimit: 4_000 },
    resolve: { alias: { 'virtual:definitions': `${srcDir}/definitions.json` } },
    plugins: [
      {
        name: 'page-search',
        enforce: 'pre',
        resolveId: (id: string, importer = '') =>
          id === 'minisearch' && importer.includes('VPLocalSearchBox')
            ? pathOnDisk('site/.vitepress/theme/page-search.ts')
            : undefined,
      },
    ],
  },
  themeConfig: {
    logo: { src: '/icon.svg', alt: '' },
    nav: [...leads.map(({ text, link }) => ({ text, link })), { text: 'Manual', link: '/docs/' }],
    sidebar,
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: MINI_SEARCH,
        _render: (_: string, { relativePath }: { relativePath: string }) => searched.get(relativePath),
      },
    },
  },
};
