// A file of its own, because the bundler follows only named re-exports of an index.
export * as contract from './contracts.js';
