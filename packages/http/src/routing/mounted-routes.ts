import type { RequestHandler } from '../hosting/request-handler.js';
import type { AnyHttpRoute } from './route.js';
import type { PathMatch, RouteTable } from './route-table.js';

/** The mounted API, for parts of the agent that are created before it. */
export class MountedRoutes {
  #table: RouteTable | undefined;
  /** Handles requests from any HTTP server; `undefined` before the API exists. */
  handler: RequestHandler | undefined;

  attach(table: RouteTable): void {
    this.#table = table;
  }

  /** Every route of the table. */
  get routes(): readonly AnyHttpRoute[] {
    return this.#table?.routes ?? [];
  }

  match(path: string): PathMatch | undefined {
    return this.#table?.match(path);
  }
}
