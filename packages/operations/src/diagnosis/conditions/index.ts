/**
 * The rules that the doctor shares with the console. Not a public API. They run in browsers, so they import only types.
 * @packageDocumentation
 */
export { nodeConditions, type NodeCondition } from './node-conditions.js';
export { expectedOf, serverConditions, shortageOf, type ServerCondition } from './server-conditions.js';
