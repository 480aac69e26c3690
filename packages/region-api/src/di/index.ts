export { RESOURCE_MODULES } from '../resources.js';
export { ClusterView, EventSource, SearchContext, ServerHost } from '../shared/tokens.js';
