/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export { APP_CHECK } from './checks/app-check.js';
export { BACKUP_CHECK, backupNotes } from './checks/backup-check.js';
export type { Facts, Outcome } from './checks/check.js';
export { isAlive, needQuorum } from './checks/quorum.js';
export { Deadline } from './facts/deadline.js';
export { findInstallations, isFromSetup, roleOf, SYSTEM_DIRECTORY, type Installation } from './facts/installations.js';
export { askLocalVersion, localConnection } from './facts/local-agent.js';
export { collectMachineFacts, type DoctorProgram } from './facts/machine-facts.js';
export { collectRegionFacts, hasLeft, NODE_SAMPLE } from './facts/region-facts.js';
export { RegionReader } from './facts/region-reader.js';
export { EXIT_CODES, judge, type GroupedFinding, type Report } from './report.js';
export { skippedChecks } from './skipped-checks.js';
