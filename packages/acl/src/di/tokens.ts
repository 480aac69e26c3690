import { token } from '@steppe/runtime/di';
import type * as core from '../index.js';

type Definitions = core.ResourceDefinitions;

// These tokens are symbols too. Only a constructor's type lets an expression such as `AccessControl<Resources>` take type arguments.
export type AccessControl<Resources extends Definitions = Definitions> = core.AccessControl<Resources>;
/** The result of `createAcl`. `AccessControl<typeof resources>` is the same token with the types of these resources. */
export const AccessControl = token('@steppe/acl/AccessControl') as abstract new <
  Resources extends Definitions = Definitions,
>() => AccessControl<Resources>;

/** The built-in access control, for wrapping. */
export const DefaultAccessControl = token('@steppe/acl/DefaultAccessControl') as typeof AccessControl;

export type AccessControlOptions<Resources extends Definitions = Definitions> = core.AccessControlOptions<Resources>;
export const AccessControlOptions = token('@steppe/acl/AccessControlOptions') as abstract new <
  Resources extends Definitions = Definitions,
>() => AccessControlOptions<Resources>;

export type TokenResolver = core.TokenResolver;
export const TokenResolver = token<core.TokenResolver>('@steppe/acl/TokenResolver');

export type TokenResolverOptions = core.TokenResolverOptions;
export const TokenResolverOptions = token<core.TokenResolverOptions>('@steppe/acl/TokenResolverOptions');

/** The built-in resolver, for wrapping. */
export const DefaultTokenResolver = token<core.TokenResolver>('@steppe/acl/DefaultTokenResolver');
