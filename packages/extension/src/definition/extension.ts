import type { ContainerModule } from 'inversify';

export interface ExtensionContext<Config = Readonly<Record<string, unknown>>> {
  /** The label of the `extension` block. */
  readonly name: string;
  /** The `config` block. */
  readonly config: Config;
  /** Where this call happens: an extension is also loaded by scheduler threads and by the command line. */
  readonly runsIn: 'agent' | 'scheduler' | 'cli';
  /** The roles of the agent. */
  readonly roles: { readonly server: boolean; readonly client: boolean };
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
}

export interface LoadedExtension extends ExtensionSource {
  readonly modules: readonly ContainerModule[];
}

/** The part of the Standard Schema interface that validates; Zod, Valibot and ArkType implement it. */
interface Schema<Output> {
  readonly '~standard': {
    readonly validate: (value: unknown) => unknown;
    readonly types?: { readonly output: Output } | undefined;
  };
}

export function defineExtension<Config = Readonly<Record<string, unknown>>>(definition: {
  readonly config?: Schema<Config>;
  readonly setup: Extension<Config>;
}): Extension {
  return (context) => definition.setup(context as ExtensionContext<Config>);
}
