/**
 * The commands of the `steppe` program, with their help texts and shell completion.
 * @packageDocumentation
 */
export type { CliOptions } from './cli-options.js';
export { runSteppe } from './run-steppe.js';
