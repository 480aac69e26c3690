export { resourceCheck } from '../decision/checks.js';
export { checkAddedResources } from '../language/built-in-resources.js';
export { portableRules } from '../language/portable-rules.js';
export { checkCapability } from '../language/resource.js';
export { storedResourceRules } from '../language/stored-resource-rules.js';
export { TokenReference } from '../resolution/token-reference.js';
