/**
 * File name of the socket in the supervisor's folder. Anyone with access to it could make the supervisor run any command.
 * A supervisor outlives upgrades, so the number changes when one of an earlier release must not be used any more. The
 * new one then takes its tasks over.
 */
export const SOCKET_NAME = 'supervisor-2.sock';
