import type { Interfaces } from '@steppe/config';
import type { DataRequest, TemplateContext } from '@steppe/template';

/** The content of a file, or the JSON of a known value. Only renderers decode it, so that the agent does not pay for that. */
export type EncodedData = Uint8Array | string;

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
  readonly hasConsul: boolean;
  readonly nowMs: number;
  readonly interfaces: ReturnType<Interfaces>;
  readonly files: NonNullable<TemplateContext['files']>;
  readonly deniedFunctions: readonly string[];
}

export interface Rendered {
  /** `undefined` while data is missing. */
  readonly content: Uint8Array | undefined;
  readonly requests: readonly DataRequest[];
  readonly missing: readonly DataRequest[];
}

export type RenderReply = Rendered | { readonly error: string };

export interface Renderer {
  /** Rejects only when the signal is aborted. */
  render(request: RenderRequest, signal: AbortSignal): Promise<RenderReply>;
}

/** The same for equal requests. */
export const requestKey = (request: DataRequest): string => JSON.stringify(request);

/** Maximum number of variables, services, keys and files that the templates of an allocation read. */
export const MAX_DEPENDENCIES = 5_000;
