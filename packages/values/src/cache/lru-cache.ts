// A module of its own, because the bundler resolves the exports of an index file from the package that imports them.
export { LRUCache } from 'lru-cache';
