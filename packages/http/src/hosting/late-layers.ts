import type { Logger } from '@steppe/runtime';
import type { Express } from 'express';
import type { RouteTable } from '../routing/route-table.js';
import { layersFor, routerOf, samplePath, type Layer } from './express-layers.js';
import { intercept } from './intercept.js';

const HINT =
  'to run it before the API, bind an ExpressContribution with an order below 0; if it is only for your own routes, give it their path';

/** Watches what a program adds to the agent's app, and warns of layers whose requests the API answers first. */
export class LateLayers {
  readonly #table: () => RouteTable;
  readonly #logger: Logger;
  /** The layers that are not checked yet, with the first argument of the call that has added them. */
  readonly #added: { readonly layers: readonly Layer[]; readonly path: unknown }[] = [];
  #isStarted = false;

  constructor(table: () => RouteTable, logger: Logger) {
    this.#table = table;
    this.#logger = logger;
  }

  /** @param isOwn - tells the agent's own middleware */
  watch(app: Express, isOwn: (middleware: unknown) => boolean): void {
    const router = routerOf(app);
    let settings = { strict: false, caseSensitive: false };
    for (const method of ['use', 'route'] as const) {
      intercept(router, method, (add, ...given: unknown[]) => {
        // Express reads these when it creates the router, which is before a program gets the app.
        const before = settings;
        settings = { strict: app.enabled('strict routing'), caseSensitive: app.enabled('case sensitive routing') };
        for (const key of ['strict', 'caseSensitive'] as const)
          if (settings[key] !== before[key]) router[key] = settings[key];
        const start = router.stack.length;
        const result = add(...given);
        if (!given.some(isOwn)) this.#added.push({ layers: router.stack.slice(start), path: given[0] });
        // A router may get its routes after it is mounted.
        if (this.#isStarted) queueMicrotask(() => this.#check());
        return result;
      });
    }
  }

  start(): void {
    this.#isStarted = true;
    this.#check();
  }

  #check(): void {
    const table = this.#table();
    for (const { layers, path } of this.#added.splice(0)) {
      const named = [path].flat().filter((each) => typeof each === 'string');
      const paths = [
        ...named.map(samplePath).filter((each) => table.match(each) !== undefined),
        ...table.routes.map((route) => samplePath(route.path)),
        // It leads to the console.
        '/',
      ];
      const [layer] = paths.flatMap((each) => layersFor(layers, each));
      if (layer === undefined) continue;
      const what = layer.route === undefined ? { middleware: layer.name } : { route: String(layer.route.path) };
      this.#logger.warn('middleware and routes on agent.app do not see the requests that the API answers', {
        ...what,
        hint: HINT,
      });
    }
  }
}
