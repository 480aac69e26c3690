/**
 * File name of the socket in the supervisor's directory. Anyone with access to it could make the supervisor run any
 * command. A supervisor outlives upgrades, so the number changes when one of an earlier release must no longer be used.
 * The new one then adopts its tasks.
 */
export const SOCKET_NAME = 'supervisor-3.sock';
