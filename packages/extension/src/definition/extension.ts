import type { Logger } from '@steppe/runtime';
import type { ContainerModule } from 'inversify';

/** What an extension gets when it is loaded. */
export interface ExtensionContext<Config = Readonly<Record<string, unknown>>> {
  /** The label of the `extension` block. */
  readonly name: string;
  /** The `config` block as JSON values, or what the extension's schema has made of them. */
  readonly config: Config;
  /** Where this call happens: an extension is also loaded by scheduler threads and by the command line. */
  readonly runsIn: 'agent' | 'scheduler' | 'cli';
  /** The roles of the agent. */
  readonly roles: { readonly server: boolean; readonly client: boolean };
  /** Writes to the agent's log. Outside of an agent's main thread, it writes warnings and errors to stderr. */
  readonly logger: Logger;
  /** Aborts if loading fails, for example at its time limit. */
  readonly signal: AbortSignal;
}

type Modules = ContainerModule | readonly ContainerModule[];

/** The default export of an extension's module. */
export type Extension<Config = Readonly<Record<string, unknown>>> = (
  context: ExtensionContext<Config>,
) => Modules | Promise<Modules>;

/** Where an extension comes from. It can be sent to a thread. */
export interface ExtensionSource {
  readonly name: string;
  /** A path, a `file:` URL or the name of a package. */
  readonly module: string;
  readonly config: Readonly<Record<string, unknown>>;
  /** Where relative paths and packages are looked up; default the working directory. */
  readonly directory?: string;
  /** Time limit for importing and calling the extension; default 30 seconds. */
  readonly timeoutMs?: number;
}

/** An extension that has been called. Its `module` is the absolute path of the file that was imported. */
export interface LoadedExtension extends ExtensionSource {
  readonly modules: readonly ContainerModule[];
  /** The package that the configuration named, if it named one. */
  readonly package?: { readonly name: string; readonly version: string };
}
