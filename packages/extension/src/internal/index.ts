export type { ExtensionSource } from '../definition/extension.js';
export { loadExtensions } from '../loading/load-extensions.js';
export { withDeadline } from '../calls/with-deadline.js';
export { describeFailure, withoutSecrets } from '../calls/without-secrets.js';
export { isolatedPlacementRules } from '../di/isolated-placement-rules.js';
