/**
 * What the command line uses. Not a public API.
 * @packageDocumentation
 */
export { applyAppPolicy, warnAboutOtherPolicies } from '../access/app-policy.js';
export { applyAppPlan, checkPlan } from '../apply/apply-plan.js';
export { awaitAllocation, hasEnded } from '../apply/batch-allocation.js';
export { deleteAppVolume, destroyApp, planDestruction } from '../apply/destroy-app.js';
export { exportApp } from '../apply/export-release.js';
export { withOneOff } from '../apply/one-off-command.js';
export type { Outcome } from '../apply/outcome.js';
export { planJob, registerJob, requireRoom } from '../apply/register-job.js';
export { chooseApp, namespaceOf, readChosenApp } from '../choice/choose-app.js';
export type { AppChoice } from '../choice/choose-app.js';
export { namesTarget } from '../choice/target-places.js';
export type { AppEvent, Report } from '../events.js';
export {
  accountPath,
  authorityOf,
  chooseCertificates,
  listCertificates,
  OWN_PREFIX,
  parseAcmeAccount,
  parseAcmeStorage,
  parseCertificate,
  storeAccount,
  storeCertificate,
  validityOf,
} from '../ingress/certificates.js';
export type { Certificate, Validity } from '../ingress/certificates.js';
export { listController } from '../ingress/controller-files.js';
export { allowCommand, ingressWarnings } from '../ingress/domain-check.js';
export {
  CONTROLLER_TASK,
  ingressText,
  ISSUER_TASK,
  policyText,
  PROXY_TASK,
  TRIAL_JOB,
  trialText,
} from '../ingress/ingress-job.js';
export type { IngressPlacement } from '../ingress/ingress-job.js';
export {
  CERTIFICATES,
  DEFAULT_MEMORY,
  DEFAULT_READ_TIMEOUT,
  hasIssuerTask,
  INGRESS,
  INGRESS_JOB,
  ingressSettingsOf,
  servedBy,
} from '../ingress/ingress-settings.js';
export type { IngressSettings } from '../ingress/ingress-settings.js';
export { readIngress } from '../ingress/ingress-status.js';
export type { IngressView } from '../ingress/ingress-status.js';
export {
  issuerStorage,
  ORDER_STATE_PATH,
  ORDER_WAITS,
  PRIVATE_PORT,
  privateHost,
  SHARED_STORAGE,
} from '../ingress/layout.js';
export { leavesOutDomains, shareProblem, shareWarnings } from '../ingress/share-problems.js';
export { DEFAULT_IMAGE, isOlder, replacementFor, SAFE_TRAEFIK, versionIn } from '../ingress/traefik-release.js';
export { splitStored } from '../jobs/task-env.js';
export { describeAbsence, judgeCounts } from '../plan/change-warnings.js';
export { planAppChange } from '../plan/plan-change.js';
export type { ChangeOf, FullPlan } from '../plan/plan.js';
export { buildProject } from '../project/build-project.js';
export { parseDotenv, parseValuesFile } from '../project/dotenv.js';
export { PACKAGE_SETTINGS, targetsOf } from '../project/package-settings.js';
export type { PackageSettings } from '../project/package-settings.js';
export { whyNoSandbox } from '../project/target-nodes.js';
export { requireDeployed } from '../record/app-state.js';
export type { AppState, DeployedApp } from '../record/app-state.js';
export { taskOf } from '../record/deployed-job.js';
export { FAULTY_HELPER, hasFaultyHelper, warnOfFaultyHelper } from '../record/helper-version.js';
export { readAppState } from '../record/read-app.js';
export { listValues } from '../record/stored-values.js';
export { AllocationReleases } from '../status/allocation-releases.js';
export { processOf } from '../status/app-allocations.js';
export { listApps } from '../status/app-list.js';
export { selectLogs } from '../status/app-logs.js';
export { readAppStatus } from '../status/app-status.js';
export type { AppStatus } from '../status/app-status.js';
export { createVolume } from '../volumes/app-volumes.js';
export { restoreVolume, saveVolume } from '../volumes/volume-archive.js';
