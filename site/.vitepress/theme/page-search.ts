// Stands in for MiniSearch in the search box of VitePress, which has no hook for the order of its results.
import MiniSearch from 'minisearch';
import definitions from 'virtual:definitions';
import { search, type Definition } from '../../src/ranking.js';

export default {
  loadJSON(json: string, options: object): object {
    const index = MiniSearch.loadJSON(json, options);
    return { search: (query: string) => search(index, definitions as readonly Definition[], query) };
  },
};
