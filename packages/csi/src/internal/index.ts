/** What the test plugin and its tests use. Not a public API. */
export { callController, type ControllerMethod } from '../plugin-client/controller-calls.js';
export { PluginClient } from '../plugin-client/plugin-client.js';
export {
  ACCESS_MODES,
  CONTROLLER_CAPABILITIES,
  NODE_CAPABILITIES,
  PLUGIN_SERVICES,
  STATUS_CODES,
} from '../wire/enums.js';
export { METHODS, type Method, type ReplyOf, type RequestOf } from '../wire/methods.js';
