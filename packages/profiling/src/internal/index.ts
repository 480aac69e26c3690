/**
 * Shared with the routes of the agent. Not a public API.
 * @packageDocumentation
 */
export { profileHeaders } from '../http/profile-headers.js';
