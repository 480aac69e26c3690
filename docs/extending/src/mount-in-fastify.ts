import type { Agent } from '@steppe/agent';
import { fastify, type FastifyInstance } from 'fastify';

/** An application that serves the agent's API below `/cluster`, alongside its own routes. */
export function fastifyApp(agent: Agent): FastifyInstance {
  const app = fastify();
  // Fastify does not remove `/cluster` from the URL.
  const handle = agent.requestHandlerAt('/cluster');
  app.register(async (cluster) => {
    // The agent reads request bodies itself.
    cluster.removeAllContentTypeParsers();
    cluster.addContentTypeParser('*', (_request, _body, done) => done(null));
    cluster.all('/cluster/*', (request, reply) => {
      reply.hijack();
      handle(request.raw, reply.raw);
    });
  });
  app.post('/orders', async (request) => ({ received: request.body }));
  return app;
}
