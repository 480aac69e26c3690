/**
 * The rules for tags and quotas, which servers, commands and the controller all apply. Not a public API.
 * @packageDocumentation
 */
export { certificatePath, ISSUED_PREFIX, OWN_PREFIX } from '../certificate-paths.js';
export { appItem, domainItem, instanceItem, routedAppTags, type QuotaItem } from '../quota/items.js';
export {
  DEFAULT_QUOTA,
  INGRESS_META,
  namespacePolicyOf,
  POLICY_OVERRIDES,
  TRUSTS,
  type NamespacePolicy,
  type PolicyOverrides,
} from '../quota/namespace-policy.js';
export { definitionInTag, hostsInRule } from '../quota/tag-scan.js';
export { UsageCounter } from '../quota/usage-counter.js';
export {
  combineUsage,
  describeExcess,
  isWithin,
  NO_USAGE,
  sumUsage,
  usageLimitOf,
  type QuotaUsage,
} from '../quota/usage.js';
export { isSticky, routeTags, withoutRouteTags, type Route } from '../tags/app-tags.js';
export { ingressTagProblems } from '../tags/job-problems.js';
