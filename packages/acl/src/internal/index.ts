export { resourceCheck } from '../decision/checks.js';
export { checkAddedResources } from '../language/built-in-resources.js';
export { portableRules } from '../language/portable-rules.js';
export { checkCapability } from '../language/resource.js';
export { storedResourceRules } from '../language/stored-resource-rules.js';
export { TokenReference } from '../resolution/token-reference.js';
export { requestInvalid } from '../errors.js';
export { hashOf } from '../objects/content-hash.js';
export { isTooLong, OBJECT_NAME, problemList } from '../objects/problems.js';
