import { provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { StorelessTokenResolver } from '../resolution/storeless-token-resolver.js';
import { createAcl } from '../standalone/create-acl.js';
import {
  AccessControl,
  AccessControlOptions,
  DefaultAccessControl,
  DefaultTokenResolver,
  TokenResolver,
  TokenResolverOptions,
} from './tokens.js';

/** Binds `AccessControl` and `TokenResolver`. The application binds the options of those that it uses. */
export const aclModule = new ContainerModule(({ bind }) => {
  provide(bind(DefaultAccessControl), { options: AccessControlOptions }, ({ options: { resources, ...options } }) =>
    createAcl(resources, options),
  );
  bind(AccessControl).toService(DefaultAccessControl);
  provide(
    bind(DefaultTokenResolver),
    { options: TokenResolverOptions },
    ({ options }) => new StorelessTokenResolver(options),
  );
  bind(TokenResolver).toService(DefaultTokenResolver);
});
