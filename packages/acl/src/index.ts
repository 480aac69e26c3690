/**
 * Access control: from a presented secret to what its holder may do.
 * @packageDocumentation
 */
export { createAcl } from './standalone/create-acl.js';
export type { AccessControl, AccessControlOptions } from './standalone/create-acl.js';
export type { CreateAclOptions, PolicyCompiler } from './standalone/policy-compiler.js';
export type { AclMiddleware, AclMiddlewareOptions } from './standalone/middleware.js';
export type { Permissions } from './standalone/permissions.js';
export type { Policy, ResourceDefinitions } from './standalone/policy.js';
export type { AclResource, ResourceDefinition } from './language/resource.js';

export { parsePolicy } from './language/parse-policy.js';
export type { ParsePolicyOptions } from './language/parse-policy.js';
export type {
  CapabilityRule,
  LabelledRule,
  LevelRule,
  NamespaceRule,
  PolicyRules,
  Rule,
  VariablePathRule,
} from './language/policy-rules.js';

export type { Acl, WorkloadClaim } from './decision/acl.js';
export { compileAcl } from './decision/compile-acl.js';
export {
  ABSENT_ACL,
  clientAcl,
  DENY_ALL_ACL,
  DISABLED_ACL,
  MANAGEMENT_ACL,
  SERVER_ACL,
} from './decision/special-acls.js';
export { allows, parseCheck } from './decision/checks.js';
export type { AclCheck, PlainCheckName, ResourceCheck, VariableCheck } from './decision/checks.js';
export { allowedCapabilities } from './decision/allowed-capabilities.js';
export { CheckBatch } from './decision/batch.js';
export type { BatchAnswer } from './decision/batch.js';
export type { ResolvedCaller } from './resolution/caller.js';
export type { ResolveOptions, TokenResolver, TokenResolverOptions } from './resolution/token-resolver.js';
export { StorelessTokenResolver } from './resolution/storeless-token-resolver.js';
export type { PolicySource } from './resolution/policy-set.js';
export { ServerTokenResolver } from './resolution/server-token-resolver.js';
export type { AclSource, NodeIdentity, ServerTokenResolverDeps } from './resolution/server-token-resolver.js';
export { ClientTokenResolver } from './resolution/client-token-resolver.js';
export type {
  AclRemote,
  ClientTokenResolverDeps,
  ClientTokenResolverOptions,
  WorkloadRights,
} from './resolution/client-token-resolver.js';
export type { WorkloadIdentity, WorkloadVerifier } from './resolution/workload-identity.js';
export { CallerWatch } from './resolution/caller-watch.js';
export type { CallerWatchDeps, CallerWatchOptions } from './resolution/caller-watch.js';

export { encodeRules } from './language/rules-json.js';
export { hashPolicy, hashRole, hashToken } from './objects/content-hash.js';
export { preparePolicy } from './objects/policies.js';
export { prepareRole } from './objects/roles.js';
export type { PreparedRole, RoleContext } from './objects/roles.js';
export { prepareToken } from './objects/tokens.js';
export type { PreparedToken, TokenContext, TokenLimits } from './objects/tokens.js';
export { makeOneTimeToken, redeemOneTimeToken } from './objects/one-time-tokens.js';
export { bootstrapToken } from './objects/bootstrap.js';
export type { BootstrapRequest } from './objects/bootstrap.js';

export { explain } from './explain/explain.js';
export type { Explanation, NamedPolicy, RuleReference } from './explain/explanation.js';
