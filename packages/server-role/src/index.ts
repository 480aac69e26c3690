/**
 * The server role of an agent, as one module.
 * @packageDocumentation
 */
export { serverRoleModule } from './di/server-role-module.js';
