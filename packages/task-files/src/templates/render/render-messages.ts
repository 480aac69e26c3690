import type { CaRequest, CatalogRequest, DataRequest, TemplateContext } from '@steppe/template';
import type { Interfaces } from '@steppe/values';

/** The content of a file, or the JSON of a known value. Only renderers decode it, so that the agent does not pay for that. */
export type EncodedData = Uint8Array | string;

/** A call of a function that runs in the agent. */
export interface CallRequest {
  readonly kind: 'call';
  readonly name: string;
  readonly args: readonly unknown[];
}

/** What a template needs from the agent. */
export type Dependency = DataRequest | CatalogRequest | CaRequest | CallRequest;

/** Everything that one rendering depends on. */
export interface RenderRequest extends Pick<TemplateContext, 'env'> {
  /** The embedded template, or the content of its source file. */
  readonly source: string | Uint8Array;
  readonly delimiters: { readonly left: string; readonly right: string };
  readonly missingKey: 'error' | 'zero';
  /** The data that has arrived, by {@link requestKey}. */
  readonly data: ReadonlyMap<string, EncodedData>;
  /** Data that the template does not read, but whose secrets its errors must not quote either. */
  readonly otherData: ReadonlyMap<string, EncodedData>;
  /** Values in `env` that errors must not quote; default: none. */
  readonly secretValues?: readonly string[];
  readonly hasConsul: boolean;
  /** Whether the files were rendered with a Consul that the node no longer has; default: false. */
  readonly hasLostConsul?: boolean;
  /** Default: false. */
  readonly hasVault?: boolean;
  readonly nowMs: number;
  readonly interfaces: ReturnType<Interfaces>;
  readonly files: NonNullable<TemplateContext['files']>;
  readonly deniedFunctions: readonly string[];
  /** Names of the functions that run in the agent; default: none. */
  readonly agentFunctions?: readonly string[];
}

export interface Rendered {
  /** `undefined` while data is missing. */
  readonly content: Uint8Array | undefined;
  readonly requests: readonly Dependency[];
  readonly missing: readonly Dependency[];
}

export type RenderReply = Rendered | { readonly error: string };

export interface Renderer {
  /** Rejects only when the signal is aborted. */
  render(request: RenderRequest, signal: AbortSignal): Promise<RenderReply>;
}

/** Whether the error of a rendering says that the node lacks Vault or Consul. */
export const isUnconfigured = (error: string): boolean =>
  /needs (Vault|Consul), which this node has not configured$/.test(error);

/** A key that is the same for equal requests. */
export const requestKey = (request: Dependency): string => JSON.stringify(request);

/** Whether a request changes something in Vault. */
export const isWrite = (request: Dependency): boolean =>
  request.kind === 'secret' &&
  (request.isCertificate === true || request.isEmptyWrite === true || Object.keys(request.values).length > 0);

/** Maximum number of variables, services, keys and files that the templates of an allocation read. */
export const MAX_DEPENDENCIES = 5_000;

/** Maximum number of distinct calls that the templates of a task make to the agent. */
export const MAX_CALLS = 100;
