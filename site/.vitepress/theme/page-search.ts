// Stands in for MiniSearch in the search box of VitePress, where the sections of one page would fill the whole list.
import MiniSearch, { type Index, type Result } from 'minisearch';

/** Keeps the best section of each page. Each further one adds ever less to its score. */
function rankPages(sections: readonly Result[]): readonly Result[] {
  const pages = new Map<string, { best: Result; score: number; weight: number }>();
  for (const section of sections) {
    const path = section.id.replace(/#.*/, '');
    const { best = section, score = 0, weight = 1 } = pages.get(path) ?? {};
    pages.set(path, { best, score: score + section.score * weight, weight: weight / 3 });
  }
  return [...pages.values()].sort((a, b) => b.score - a.score).map(({ best }) => best);
}

export default {
  loadJSON(json: string, options: object): Index {
    const index = MiniSearch.loadJSON(json, options);
    return { search: (query) => rankPages(index.search(query)) };
  },
};
