/**
 * The rules for tags and quotas, which servers, commands and the controller all apply. Not a public API.
 * @packageDocumentation
 */
export {
  DEFAULT_QUOTA,
  INGRESS_META,
  POLICY_OVERRIDES,
  namespacePolicyOf,
  TRUSTS,
  type NamespacePolicy,
  type PolicyOverrides,
} from '../quota/namespace-policy.js';
export { isSticky, routeTags, withoutRouteTags, type Route } from '../tags/app-tags.js';
export { certificatePath, ISSUED_PREFIX, OWN_PREFIX } from '../certificate-paths.js';
export {
  appItem,
  combineUsage,
  definitionInTag,
  describeExcess,
  domainItem,
  hostsInRule,
  instanceItem,
  isWithin,
  usageLimitOf,
  NO_USAGE,
  routedAppTags,
  sumUsage,
  UsageCounter,
  type QuotaUsage,
  type QuotaItem,
} from '../quota/usage.js';
export { ingressTagProblems } from '../tags/job-problems.js';
