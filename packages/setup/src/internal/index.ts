/**
 * Shared with Steppe's programs. Not a public API.
 * @packageDocumentation
 */
export { INIT_FLAGS, JOIN_COMMAND, START_COMMAND } from '../commands/flags.js';
export { initCluster } from '../commands/init.js';
export { joinCluster } from '../commands/join.js';
export { startMachine } from '../commands/start.js';
export { connectionFile } from '../connection/connection-file.js';
export { forgetMachine, preferServer, readMachines, rememberMachine } from '../connection/known-machines.js';
export { rememberServers } from '../connection/remember-servers.js';
export { importConnection, saveLogin } from '../connection/replace-connection.js';
export type { PortableConnection } from '../connection/replace-connection.js';
export { addressesOf, outerServersIn, parseServers } from '../connection/saved-connection.js';
export { findAddressProblem } from '../machine/ports.js';
export { readDeparture } from '../leave/ask-agent.js';
export { LEAVE_COMMAND, leaveCluster } from '../leave/leave.js';
export { createProcessHost } from '../machine/setup-host.js';
export type { SetupHost } from '../machine/setup-host.js';
export { commandLine, evictionRemedy } from '../plan/advice.js';
export { decodeRegionKeys } from '../restore/backup.js';
export type { BackedUpUpload, Backup } from '../restore/backup.js';
export { versionInHealth } from '../steps/running-versions.js';
export { newerEtcdRemedy } from '../plan/etcd-remedy.js';
export { findUnfinishedCommand, layoutOf } from '../plan/layout.js';
export type { Layout } from '../plan/layout.js';
export { invalidSettings, SETTINGS, settingsOf } from '../plan/settings.js';
export { PROGRAMS_DIR } from '../plan/units.js';
export { tryVersion } from '../steps/try-version.js';
export { refusal, refuseIfAny } from '../errors.js';
export type { Problem } from '../errors.js';
export { tryConnection } from '../machine/ports.js';
export { skewedClock } from '../plan/clock.js';
export { formatEndpoint, parseEndpoint } from '../plan/endpoint.js';
export type { Endpoint } from '../plan/endpoint.js';
export { isWildcard } from '../plan/settings.js';
