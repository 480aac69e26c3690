import { createExpressApp } from '@steppe/http/internal';
import { provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ExpressApp } from './tokens.js';

/** Builds the Express application with the agent. The server app loads it. */
export const expressModule = new ContainerModule(({ bind }) => {
  provide(bind(ExpressApp), {}, createExpressApp);
});
