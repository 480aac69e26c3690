export { resourceCheck } from '../decision/checks.js';
export { checkAddedResources } from '../language/built-in-resources.js';
export { portableRules } from '../language/portable-rules.js';
export { checkCapability } from '../language/resource.js';
export { storedResourceRules } from '../language/stored-resource-rules.js';
export { TokenReference } from '../resolution/token-reference.js';
export {
  permissionDenied,
  requestInvalid,
  serversUnreachable,
  signedTokenInvalid,
  tokenExpired,
  tokenMalformed,
} from '../errors.js';
export { hashOf } from '../objects/content-hash.js';
export { invalidName, isTooLong, OBJECT_NAME, problemList } from '../objects/problems.js';
export { prepareImportedPolicy } from '../objects/policies.js';
export { newAclId } from '../objects/acl-id.js';
export { parseResetIndex } from '../objects/bootstrap.js';
export { isExpired } from '../objects/tokens.js';
export { ACLS_DISABLED_TOKEN, ANONYMOUS_TOKEN, callerLabel, callerOfToken } from '../resolution/caller.js';
export { policiesOfWorkload } from '../resolution/workload-identity.js';
