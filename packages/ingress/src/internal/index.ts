/**
 * The rules for tags and quotas, which servers, commands and the controller all apply. Not a public API.
 * @packageDocumentation
 */
export {
  DEFAULT_SHARE,
  INGRESS_META,
  NAMESPACE_TERMS,
  termsOf,
  TRUSTS,
  type NamespacePolicy,
  type NamespaceTerms,
} from '../quota/namespace-policy.js';
export { isSticky, routeTags, withoutRouteTags, type Route } from '../tags/app-tags.js';
export { certificatePath, ISSUED_PREFIX, OWN_PREFIX } from '../certificate-paths.js';
export {
  appPart,
  combineUse,
  definitionInTag,
  describeExcess,
  domainPart,
  hostsInRule,
  instancePart,
  isWithin,
  limitOfShare,
  NO_USE,
  routedAppTags,
  sumOfUse,
  UseTally,
  type IngressUse,
  type RoutedPart,
} from '../quota/usage.js';
export { ingressTagProblems } from '../tags/job-problems.js';
