export { aclModule } from './module.js';
export {
  AccessControl,
  AccessControlOptions,
  DefaultAccessControl,
  DefaultTokenResolver,
  TokenResolver,
  TokenResolverOptions,
} from './tokens.js';
