import { aclModule } from '@steppe/acl/di';
import { CheckJobOptions, domainModule } from '@steppe/domain/di';
import { gossipModule, GossipPoolOptions } from '@steppe/gossip/di';
import { logStreamModule, LogStreamOptions } from '@steppe/log-stream/di';
import { profilingModule } from '@steppe/profiling/di';
import { schedulerModule } from '@steppe/scheduler/di';
import { Container } from 'inversify';
import { httpModule } from './http.js';
import { permissionsModule } from './permissions.js';
import { reviewsModule } from './reviews.js';

export interface Settings {
  readonly port: number;
  readonly tokens: { admin: string; guest: string };
  readonly gossip: GossipPoolOptions;
  readonly log?: LogStreamOptions;
}

export function createContainer({ port, tokens, gossip, log }: Settings): Container {
  const container = new Container();
  container.load(aclModule, domainModule, gossipModule, logStreamModule, profilingModule, schedulerModule);
  container.bind(CheckJobOptions).toConstantValue({ maxCount: 20 });
  container.bind(GossipPoolOptions).toConstantValue(gossip);
  container.bind(LogStreamOptions).toConstantValue({ name: 'reviews', ...log });
  container.load(permissionsModule(tokens), reviewsModule, httpModule(port));
  return container;
}
