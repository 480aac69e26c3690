import type { Machine, Note } from './note.js';

/** This note covers errors at run time. An extension that fails while it starts is reported by the check itself. */
export const EXTENSION_NOTE: Note<Machine> = {
  version: '0.7.0',
  applies: ({ config }) => config.extension.length > 0,
  text: 'Mistakes of extensions that only show while they run are now errors: a row or a remembered value that JSON would change, a result of the wrong type, and a call that exceeds its time limit. No check can find them beforehand. Search the log of this agent for "tolerating a mistake of an extension", and fix each before you upgrade. A route with `later` or `filteredBy` must call authorize, allows or permissions: reading the caller is no check.',
};
