import type { Agent } from '@steppe/agent';
import express, { type Express } from 'express';

/** An application that serves the agent's API below `/cluster`, alongside its own routes. */
export function expressApp(agent: Agent): Express {
  const app = express();
  // Mount it before body parsers, because the agent reads request bodies itself.
  app.use('/cluster', agent.requestHandler);
  app.use(express.json());
  app.post('/orders', (request, response) => {
    response.json({ received: request.body });
  });
  return app;
}
