/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { AGENT_ERRORS } from '../routes/errors.js';
export { additionsOf, checkOptions, invalidOptions } from '../di/app-options.js';
export { wireAgent } from '../di/wiring/wire-agent.js';
export { AdmissionRequests } from '../closed-ports/admission-requests.js';
export { ClosedPorts } from '../closed-ports/closed-ports.js';
export { RevocationCheck } from '../di/closed-ports-module.js';
export { AgentClock } from '../clock/agent-clock.js';
export { combineModules } from '../di/combine-modules.js';
export {
  ClientCertificateCheck,
  LocalMember,
  RequestAdmission,
  StalledAgents,
  TokenSubstitution,
} from '../di/tokens.js';
export { AgentReportStall, STALL_REPORT_INTERVAL_MS } from '../stalls/stall-report.js';
export type { StallReport } from '../stalls/stall-report.js';
export { asksForStack, stackReply } from '../stalls/stack-reply.js';
export { isAuthoritative, memberName } from '../identity/agent-identity.js';
export { serverDir } from '../identity/create-identity.js';
export { FatalErrors } from '../lifecycle/fatal-errors.js';
export { JoinResolver } from '../join/join-resolver.js';
export { OperationMeter } from '../metrics/operation-meter.js';
export { ApiRelay } from '../relay/api-relay.js';
export { RelayedRequestHandler } from '../relay/relayed-request-handler.js';
export { NAMED_AGENT, NAMED_AGENT_QUERY } from '../routes/named-agent.js';
export {
  AllocGetAllocs,
  AllocRead,
  AllocSignIdentities,
  NodeGetClientAllocs,
  NodeGetVolumes,
  NodeRegister,
  NodeUpdateAlloc,
  NodeUpdateStatus,
  NodeUpdateVolumes,
  NodeWatchAllocs,
  StatusHasNodeConnection,
  StatusPing,
} from '../rpc/cluster-methods.js';
export { AllocGetPredecessors, DiskGetDemands, DiskRead, DiskSend } from '../rpc/disk-methods.js';
export { RESTART_LINK } from '../client/restart-link.js';
export { NodeAnnounceRestart, NodeGetRestartLosses } from '../rpc/planned-restart-methods.js';
export { NodeDrainSelf, NodeGetDrain, NodeRejoin } from '../rpc/drain-methods.js';
export { LeaveRequests } from '../leave/leave-requests.js';
export type { Departure } from '../leave/leave-requests.js';
export {
  findSecretsOnDisk,
  listAllocRoots,
  readMountpoints,
  removePath,
  uninstallNode,
  type IsolationGap,
  decodeAllocRecord,
  DEFAULT_ALLOWED,
  unresolvedInConfig,
  unresolvedInText,
} from '@steppe/client/internal';
export { AllocAcquireRestartSlot, AllocReleaseRestartSlot, AllocRenewRestartSlot } from '../rpc/restart-methods.js';
export { nodeRequest, type NodeProof } from '../rpc/node-request.js';
export { offersUnconfinedTasks } from '../client/driver-options.js';
export { clientDir } from '../identity/create-identity.js';
export type { IssuingCa } from '../certificates/certificate-issuer.js';
export { CertificateIssuer, hostOf, issuingCaOf } from '../certificates/certificate-issuer.js';
export type { IssuedCertificate, JoinEndpoint, RenewalRequest } from '../rpc/certificate-methods.js';
export { NodeRenewCertificate, StatusJoinEndpoint } from '../rpc/certificate-methods.js';
export { checkReplaceable, readPem, replaceCaFile, replacePem } from '../certificates/pem-files.js';
export { proxyAgent } from '../proxy/proxy-agent.js';
export { Reloader } from '../reload/reloader.js';
export { clientKeyId, CLIENT_KEYS_ATTRIBUTE } from '../rpc/client-keys.js';
export { isEmbedded, memberDir, runsMember } from '../identity/state-engine.js';
export { keyringFile, lacksClusterKey, NO_CLUSTER_KEY, staysAlone } from '../rpc/lone-server.js';
export { RpcCertificates } from '../rpc/rpc-certificates.js';
export { findUndecodableTlsFiles, validateTls } from '../tls/validate-tls.js';
export { nextAllocationsQuery } from '../rpc/next-allocations-query.js';
export { RpcAllocLink } from '../client/rpc-alloc-link.js';
export { RpcServerLink } from '../client/rpc-server-link.js';
export { RpcVolumeLink } from '../client/rpc-volume-link.js';
export { VolumeChanges } from '../client/volume-changes.js';
export { UsageReporter } from '../client/usage-reporter.js';
export { encodeUsageHistory, USAGE_HISTORY } from '../routes/schemas/usage-history.js';
export { NodeReportUsage } from '../rpc/usage-methods.js';
export { UploadRead } from '../rpc/upload-methods.js';
export { AllocAwaitIngress, IngressGetAppliedIndex, unlessUnknown } from '../rpc/ingress-methods.js';
export { CsiCallNode, CsiClaimVolume } from '../rpc/csi-methods.js';
export { InstalledVersion } from '../identity/installed-version.js';
export { progressCheck } from '../health/progress-check.js';
export { ADDRESSES_WAIT_MS, NodeGetAddresses } from '../rpc/address-methods.js';
export type { ListedMembers } from '../di/wiring/service-members.js';
export { apiDocument } from '../api/api-document.js';
export { versionText } from '../identity/build.js';
export { verifyAuditLog } from '../audit/verify-audit-log.js';
export { ServerPauseGuard } from '../di/tokens.js';
export { harmfulPause, requireSurvival } from '../lifecycle/pause-guard.js';
export type { PauseGuard } from '../lifecycle/pause-guard.js';
export { defineResource } from '../agent-api/resource.js';
export type { AnyResourceContract, HandlersOf, ResourceContract } from '../agent-api/resource.js';
export { resourcesModule } from '../agent-api/resources-module.js';
