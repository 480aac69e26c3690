import { many, optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { CertificateRenewal } from '../../certificates/certificate-renewal.js';
import { AgentHost, LocalMember, StatsSection } from '../../di/tokens.js';
import { Reloader } from '../../reload/reloader.js';
import { SelfDescription } from './self-description.js';
import { SELF_API } from './contract.js';
import { SelfHandlers } from './handlers.js';

export const selfModule = new ContainerModule(({ bind }) => {
  provide(
    bind(SELF_API.handlers),
    {
      reloader: Reloader,
      renewal: CertificateRenewal,
      membership: optional(LocalMember),
      sections: many(StatsSection),
      host: AgentHost,
    },
    ({ reloader, renewal, membership, sections, host }) => {
      const description = new SelfDescription({
        config: () => reloader.config,
        member: () => membership?.local(),
        sections,
        extensions: host.extensions,
      });
      return new SelfHandlers({ description, host, reloader, renewal });
    },
  );
});
