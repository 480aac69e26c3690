export { ClusterView, EventSource, SearchContext, ServerHost } from '../shared/tokens.js';
