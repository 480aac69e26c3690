/**
 * Rules that `checkJob` shares with the servers. Not a public API.
 * @packageDocumentation
 */
export { deliveryProblems, MAX_MESSAGE_BYTES, scalingProblem, sentSize } from '../job/checks/registration.js';
