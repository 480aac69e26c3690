import { hostModule as plainHostModule } from '@steppe/agent-core/di';
import type { ServerHost } from '@steppe/region-api';
import type { ContainerModule } from 'inversify';

/** Binds the process that the agent runs in. */
export const hostModule: (host: ServerHost) => ContainerModule = plainHostModule;
