// In a file of its own, so that a bundle can import it without the index of the package.
/** Builders of JSON schemas for the descriptions of routes. */
export * as shapes from './json-schema.js';
