/**
 * What the command line uses. Not a public API.
 * @packageDocumentation
 */
export { applyAppPlan, checkPlan } from '../apply/apply-plan.js';
export { awaitAllocation, hasEnded } from '../apply/batch-allocation.js';
export { deleteAppVolume, destroyApp, findRemains } from '../apply/destroy-app.js';
export { exportRelease } from '../apply/export-release.js';
export { withOneOff } from '../apply/one-off-command.js';
export type { Outcome } from '../apply/outcome.js';
export { planJob, registerJob, requireRoom } from '../apply/register-job.js';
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
export { leavesOutDomains, shareProblem, shareWarnings } from '../ingress/share-problems.js';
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
export { routeTags } from '../ingress/routes.js';
export { DEFAULT_IMAGE, isOlder, replacementFor, SAFE_TRAEFIK, versionIn } from '../ingress/traefik-release.js';
export { attributes, block, named } from '../jobs/hcl-text.js';
export { splitStored } from '../jobs/task-env.js';
export { planAppChange } from '../plan/plan-change.js';
export type { ChangeOf, FullPlan } from '../plan/plan.js';
export { findRules } from '../project/app-rules.js';
export { buildProject } from '../project/build-project.js';
export { parseDotenv } from '../project/dotenv.js';
export { frameworkNamed } from '../project/frameworks.js';
export {
  PACKAGE_SETTINGS,
  readPackageSettings,
  settingsProblem,
  targetsOf,
  withoutOwnData,
} from '../project/package-settings.js';
export type { PackageSettings } from '../project/package-settings.js';
export type { BuildRequest } from '../project/project-build.js';
export { PORT_IGNORED } from '../project/release-notices.js';
export { checkTarget, placeOf, requireTarget } from '../project/target-places.js';
export { isEmbedded } from '../project/value-warnings.js';
export type { AppSpec, Strings } from '../record/app-spec.js';
export { absentApp, noSuchApp, requireDeployed, requireNoOtherJob } from '../record/app-state.js';
export type { AppState, DeployedApp } from '../record/app-state.js';
export {
  CRON_PREFIX,
  isFromDeploy,
  META,
  partId,
  runningProcesses,
  taskOf,
  variablePath,
} from '../record/deployed-job.js';
export { FAULTY_HELPER, hasFaultyHelper, warnOfFaultyHelper } from '../record/helper-version.js';
export { readAppState } from '../record/read-app.js';
export { checkSettings, requireName, requireOneNamespace } from '../record/settings.js';
export { specOfJob } from '../record/spec-of-job.js';
export { currentKeys, requireValues } from '../record/stored-values.js';
export type { Values } from '../record/stored-values.js';
export { isSameRelease } from '../record/unrecorded-releases.js';
export { AllocationReleases } from '../status/allocation-releases.js';
export { listAppAllocations, processOf, watchAppAllocations } from '../status/app-allocations.js';
export { listApps } from '../status/app-list.js';
export { readAppStatus } from '../status/app-status.js';
export type { AppStatus } from '../status/app-status.js';
export { COMMAND_TERMS } from '../terms.js';
export { createVolume } from '../volumes/app-volumes.js';
export { restoreVolume, saveVolume } from '../volumes/volume-archive.js';
export { volumePrefix } from '../volumes/volume-names.js';
export { whyNoSandbox } from '../project/target-nodes.js';
