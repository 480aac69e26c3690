export { CsiCallError } from './plugin-client/call-error.js';
