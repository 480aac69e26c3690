import { provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { StorelessTokenResolver } from '../resolution/storeless-token-resolver.js';
import { DefaultTokenResolver, TokenResolver, TokenResolverOptions } from './tokens.js';

/** Binds `TokenResolver`; the application binds `TokenResolverOptions`. */
export const aclModule = new ContainerModule(({ bind }) => {
  provide(
    bind(DefaultTokenResolver),
    { options: TokenResolverOptions },
    ({ options }) => new StorelessTokenResolver(options),
  );
  bind(TokenResolver).toService(DefaultTokenResolver);
});
