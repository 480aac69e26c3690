export { RESOURCE_MODULES } from '../resources.js';
export { ClusterView, ServerHost } from '../shared/tokens.js';
