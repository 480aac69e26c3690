export { CliCommand, defineCommand } from './cli-command.js';
export type { CliInvocation } from './cli-command.js';
