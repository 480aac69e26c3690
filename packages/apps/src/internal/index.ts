/** The internals that the command line uses. This is not a public API. @packageDocumentation */
export { applyAppPolicy, warnAboutOtherPolicies } from '../access/app-policy.js';
export { checkPlan } from '../apply/apply-plan.js';
export { awaitPlacement } from '../apply/await-rollout.js';
export { awaitAllocation, hasEnded } from '../apply/batch-allocation.js';
export { deleteAppVolume, destroyApp, planDestruction } from '../apply/destroy-app.js';
export { exportApp } from '../apply/export-release.js';
export { withOneOff } from '../apply/one-off-command.js';
export { planJob, registerJob, requireRoom } from '../apply/register-job.js';
export {
  applyJobPolicy,
  ensureNamespace,
  hasNamespace,
  hasSandbox,
  programTask,
  runsProgram,
  unlessWithoutAcl,
} from '../built-in/built-in-job.js';
export { listProgram, sendProgram } from '../built-in/program-files.js';
export type { ShippedProgram } from '../built-in/program-files.js';
export { runTrial } from '../built-in/trial.js';
export type { AppChoice } from '../choice/app-choice.js';
export { chooseApp, namespaceOf, readChosenApp } from '../choice/choose-app.js';
export { namesTarget } from '../choice/target-places.js';
export { FAULTY_HELPER, hasFaultyHelper } from '../earlier/helper-version.js';
export { mayLoseValues } from '../earlier/refuse-losses.js';
export type { Report, Session } from '../events.js';
export { allowCommand } from '../ingress/domain-check.js';
export { collectDomainFacts, REORDER_COMMAND } from '../ingress/domain-facts.js';
export type { DomainFacts } from '../ingress/domain-facts.js';
export { enableIngress, renewIngress } from '../ingress/enable-ingress.js';
export { findRunning as findRunningIngress } from '../ingress/ingress-node.js';
export { allowDomain, disableIngress, listGrants } from '../ingress/ingress-access.js';
export { hazardOf } from '../ingress/ingress-hazard.js';
export { INGRESS_DEFAULTS } from '../ingress/ingress-request.js';
export type { IngressSession } from '../ingress/ingress-session.js';
export { readIngress } from '../ingress/ingress-status.js';
export { addCertificate, removeCertificates } from '../ingress/own-certificates.js';
export { askCertificate, certificateProblem, ORDER_IS_WAITING } from '../ingress/presented-certificate.js';
export { leavesOutDomains, quotaProblem } from '../ingress/quota-problems.js';
export { proxyMemoryOf } from '../ingress/stored-ingress.js';
export { readRequests } from '../status/app-requests.js';
export { SAFE_TRAEFIK } from '../ingress/traefik-release.js';
export { nanoseconds } from '../jobs/app-runtime.js';
export { withSource } from '../jobs/job-source.js';
export { describeAbsence, countWarnings } from '../plan/change-warnings.js';
export { planAppChange } from '../plan/plan-change.js';
export type { ChangeOf, FullPlan } from '../plan/plan.js';
export { buildProject } from '../project/build-project.js';
export { parseDotenv, parseValuesFile } from '../project/dotenv.js';
export { describeLocalData } from '../project/local-data.js';
export { listSource } from '../project/project-files.js';
export { PACKAGE_SETTINGS, targetsOf } from '../project/package-settings.js';
export type { PackageSettings } from '../project/package-settings.js';
export { whyNoSandbox } from '../project/target-nodes.js';
export { requireDeployed } from '../record/app-state.js';
export type { AppState, DeployedApp } from '../record/app-state.js';
export { taskOf } from '../record/deployed-job.js';
export { ownSourcesOf, requireDerivable } from '../record/job-rights.js';
export { readAppState } from '../record/read-app.js';
export { listValues } from '../record/stored-values.js';
export { AllocationReleases } from '../status/allocation-releases.js';
export { processOf } from '../status/app-allocations.js';
export { judgeApp } from '../status/app-health.js';
export { listFailingApps, UNCOUNTED } from '../status/failing-requests.js';
export { BRIEF_RECORDS, listApps } from '../status/app-list.js';
export { selectLogs } from '../status/app-logs.js';
export { hasPrivatePort } from '../status/private-port.js';
export { readAppReport } from '../status/app-report.js';
export type { ShownStatus } from '../status/app-report.js';
export {
  backupRecordId,
  backupRecordOf,
  judgeBackup,
  readBackupRecord,
  updateBackupRecord,
} from '../status/backup-record.js';
export type { BackupProblem, BackupRecord } from '../status/backup-record.js';
export { listHelper } from '../uploads/helper-files.js';
export { saveVolume, withAppVolumes } from '../volumes/save-volumes.js';
export { compressWithLabel } from '../volumes/archive-label.js';
export { findTarget, isReachable, type Target } from '../volumes/find-target.js';
export {
  configuredVolume,
  configuredVolumesOf,
  createSuccessor,
  describeVolume,
  listDynamicVolumes,
} from '../volumes/host-volumes.js';
export type { KnownVolume, Predecessor, VolumeAddress } from '../volumes/host-volumes.js';
export { forgetSteps, recordSuccession, releaseAll, restoreVolumes } from '../volumes/restore-volumes.js';
export type { Restoration, VolumeSession } from '../volumes/restore-volumes.js';
export { labelOf, openArchive, restoreVolume, type LabeledArchive } from '../volumes/volume-archive.js';
export {
  holdVolume,
  readVolume,
  readVolumeStatus,
  releaseVolume,
  revertDump,
  stopUsers,
  writeVolume,
} from '../volumes/volume-files.js';
export { readRunningTraefik } from '../ingress/traefik-update.js';
export { execIn, placementFailures } from '#workstation';
export { policyName } from '../access/app-policy.js';
export { ingressSettingsOf, listCertificates, type IngressSettings } from '#ingress-job';
export { DEFAULT_QUOTA, TRUSTS } from '#ingress';
