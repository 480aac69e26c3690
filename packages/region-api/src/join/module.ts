import { CertificateIssuer, ClosedPorts, Reloader } from '@steppe/agent-core/internal';
import { Membership } from '@steppe/gossip/di';
import { BootstrapRecord, IntroductionTokens, JoinTokens, StateReads } from '@steppe/region/internal';
import { Clock, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { JOIN_API } from './contract.js';
import { Enrollment } from './enrollment.js';
import { JoinHandlers } from './handlers.js';
import { JoinEndpoints } from './join-endpoints.js';
import { JoinStatus } from './join-status.js';
import { TokenPinning } from './token-pinning.js';

export const joinModule = new ContainerModule(({ bind }) => {
  const shared = {
    reloader: Reloader,
    issuer: CertificateIssuer,
    tokens: JoinTokens,
    logger: namedLogger('nomad.join'),
  };
  provide(bind(JoinTokens), { state: StateStore, clock: Clock }, (deps) => new JoinTokens(deps));
  provide(bind(Startable), { ...shared, leadership: Leadership, clock: Clock }, (deps) => new TokenPinning(deps));
  provide(
    bind(Enrollment),
    {
      ...shared,
      state: StateStore,
      membership: Membership,
      introductions: IntroductionTokens,
      ports: ClosedPorts,
      clock: Clock,
    },
    ({ reloader, ...deps }) =>
      new Enrollment({ ...deps, logger: rateLimitedLogger(deps.logger, deps.clock), config: () => reloader.config }),
  );
  provide(
    bind(JOIN_API.handlers),
    {
      ...shared,
      endpoints: JoinEndpoints,
      enrollment: Enrollment,
      status: JoinStatus,
      bootstrap: BootstrapRecord,
      reads: StateReads,
      clock: Clock,
    },
    ({ reloader, ...deps }) => new JoinHandlers({ ...deps, config: () => reloader.config }),
  );
});
