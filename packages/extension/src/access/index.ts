export { Authenticator } from './authenticator.js';
export type { Authentication, Principal } from './authenticator.js';
