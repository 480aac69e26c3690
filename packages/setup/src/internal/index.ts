/**
 * Shared with Steppe's programs. Not a public API.
 * @packageDocumentation
 */
export { INIT_FLAGS, JOIN_COMMAND } from '../commands/flags.js';
export { initCluster } from '../commands/init.js';
export { joinCluster } from '../commands/join.js';
export { saveLogin } from '../connection/save-login.js';
export { createProcessHost } from '../machine/setup-host.js';
export type { SetupHost } from '../machine/setup-host.js';
