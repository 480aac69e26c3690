import { PoolMember } from '@steppe/gossip/di';
import { LogStream } from '@steppe/log-stream/di';
import { Profiler } from '@steppe/profiling/di';
import { namedLogger, provide, Startable, token, type Injected } from '@steppe/runtime/di';
import express, { type Express, type Request } from 'express';
import { ContainerModule } from 'inversify';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { Permissions, PoliciesOf } from './permissions.js';
import { Reviews, Verdicts } from './reviews.js';

export const HttpServer = token<Server>('reviews/HttpServer');

const SERVICES = { acl: Permissions, policies: PoliciesOf, member: PoolMember, reviews: Reviews, verdicts: Verdicts };
const ALL_SERVICES = { ...SERVICES, log: LogStream, profiler: Profiler };

function createApp({
  acl,
  policies,
  member,
  reviews,
  verdicts,
  log,
  profiler,
}: Injected<typeof ALL_SERVICES>): Express {
  const ofTeam = { policies, name: (request: Request) => request.params['team'] };
  const authorize = (request: Request): boolean =>
    acl.compile(policies(request) ?? []).allows('service', member.name, 'inspect');

  // In production mode, Express keeps stack traces out of its error pages.
  const app = express().set('env', 'production');
  const readText = express.text({ type: () => true });
  app.post('/teams/:team/reviews', acl.middleware('team', 'review', ofTeam), readText, async (request, response) => {
    const { team } = request.params as { team: string };
    // The key makes the reviews of one team run in order.
    response.json({ errors: await reviews.run({ team, jobFile: String(request.body ?? '') }, { key: team }) });
  });
  app.get('/teams/:team/verdict', acl.middleware('team', 'view', ofTeam), (request, response) => {
    const verdict = verdicts.get(request.params['team'] as string);
    response.status(verdict === undefined ? 404 : 200).json(verdict ?? { error: 'no verdict is known' });
  });
  app.get('/members', acl.middleware('service', 'inspect', { policies, name: () => member.name }), (_, response) => {
    response.json(member.members().map(({ name, status }) => ({ name, status })));
  });
  app.use('/admin/logs', log.handler({ authorize }));
  app.use('/admin/pprof', profiler.handler({ authorize }));
  return app;
}

/** Serves the app. It starts after all other parts, and stops before them. */
export const httpModule = (port: number): ContainerModule =>
  new ContainerModule(({ bind }) => {
    provide(bind(HttpServer), ALL_SERVICES, (services) => createServer(createApp(services)));
    provide(bind(Startable), { server: HttpServer, logger: namedLogger('http') }, ({ server, logger }) => ({
      name: 'http',
      phase: 'listen',
      start: async () => {
        await once(server.listen(port, '127.0.0.1'), 'listening');
        logger.info('listening', { address: server.address() });
      },
      // Open requests go on: the pool then finishes their reviews, and the log ends its streams.
      stop: async () => void (server.close().keepAliveTimeout = 1),
    }));
  });
