import type { Interfaces } from '@steppe/values';
import type { CaRequest } from '../data/ca-request.js';
import type { CatalogRequest } from '../data/catalog-request.js';
import type { TemplateData } from '../data/data-request.js';

/** The task and node context of one render. */
export interface TemplateContext {
  /** The task's environment, and node attributes under names such as `attr.cpu.arch`. */
  readonly env: Readonly<Record<string, string>>;
  readonly data: TemplateData;
  /**
   * Looks up data for `node`, `nodes` and `datacenters`: a response of Consul's HTTP API, or the node name as a string.
   * Returns `undefined` until it has arrived. By default, these functions fail.
   */
  readonly catalog?: (request: CatalogRequest) => unknown;
  /** The same for `caRoots` and `caLeaf`. */
  readonly ca?: (request: CaRequest) => unknown;
  /** The current time in Unix milliseconds. */
  readonly now: () => number;
  /** How the `file` function resolves task paths; by default, all paths are host paths. */
  readonly files?: {
    /** The task directory, against which relative paths are resolved. */
    readonly folder: string;
    /** Host directories by their path inside an isolated task, such as `/local`. */
    readonly mounts?: Readonly<Record<string, string>>;
  };
  /** The addresses of the node, for `sockaddr`. */
  readonly interfaces: Interfaces;
  /**
   * Functions that templates may not call; `*` is a wildcard. Default: `executeTemplate`, `plugin` and `writeToFile`.
   */
  readonly deniedFunctions?: readonly string[];
  /** Further functions, whose arguments and results are JSON values; default: none. */
  readonly jsonFunctions?: Readonly<Record<string, (args: readonly unknown[]) => unknown>>;
}
