/** Maximum size of a request of an import. It holds one job with many large versions and their sources. */
export const MAX_IMPORT_BYTES = 64 * 1_024 * 1_024;
