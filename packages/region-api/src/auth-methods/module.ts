import type { TokenLimits } from '@steppe/acl';
import { AgentIdentity } from '@steppe/agent-core/di';
import { isAuthoritative } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import {
  AUTH_METHOD_EVENTS,
  AuthMethods,
  BINDING_RULE_EVENTS,
  BindingRules,
  LoginTokens,
  StateReads,
} from '@steppe/region/internal';
import { Clock, namedLogger, provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { msToNanoseconds } from '@steppe/values';
import { ContainerModule } from 'inversify';
import { EventSource } from '../shared/tokens.js';
import { AUTH_METHODS_API } from './contract.js';
import { AuthMethodHandlers } from './handlers.js';

const limitsOf = ({ acl }: AgentConfig): TokenLimits => ({
  minTtlNs: msToNanoseconds(acl.tokenMinExpirationTtlMs),
  maxTtlNs: msToNanoseconds(acl.tokenMaxExpirationTtlMs),
});

export const authMethodsModule = new ContainerModule(({ bind }) => {
  const shared = { state: StateStore, clock: Clock, logger: namedLogger('nomad.acl') };
  provide(
    bind(AuthMethods),
    { ...shared, config: AgentConfig },
    ({ config, ...deps }) => new AuthMethods(limitsOf(config), deps),
  );
  provide(bind(BindingRules), shared, (deps) => new BindingRules(deps));
  provide(
    bind(LoginTokens),
    { ...shared, config: AgentConfig, identity: AgentIdentity },
    ({ config, identity, ...deps }) =>
      new LoginTokens(
        {
          ...limitsOf(config),
          maxPerSubject: config.acl.maxLoginsPerSubject,
          isAuthoritative: isAuthoritative(config, identity),
        },
        deps,
      ),
  );
  provide(
    bind(AUTH_METHODS_API.handlers),
    { reads: StateReads, methods: AuthMethods, rules: BindingRules },
    (deps) => new AuthMethodHandlers(deps),
  );
  bind(EventSource).toConstantValue(AUTH_METHOD_EVENTS);
  bind(EventSource).toConstantValue(BINDING_RULE_EVENTS);
});
