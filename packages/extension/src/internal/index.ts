export type { ExtensionSource } from '../definition/extension.js';
export { extensionError } from '../loading/extension-error.js';
export { ForwardingLogger } from '../loading/forwarding-logger.js';
export { loadExtensions } from '../loading/load-extensions.js';
export { describeLoadError } from '../loading/load-errors.js';
export { provideModules } from '../loading/provide-modules.js';
export { failureText } from '../calls/failure-text.js';
export { describeFailure, withoutSecrets } from '../calls/without-secrets.js';
export { isolatedPlacementRules } from '../di/isolated-placement-rules.js';
export { placementRuleContract } from '../placement/rule-contract.js';
export { resolveModule } from '../loading/resolve-module.js';
export { SecretStore } from '../secrets/secret-store.js';
export type {
  SecretRecord,
  CatchUp,
  Staleness,
  StoredSecret,
  StoreFailure,
  StoreListener,
  StoreRequest,
  StoreTask,
} from '../secrets/secret-store.js';
