import { Template, type RenderOptions } from '@steppe/template';
import type { Rendered, RenderRequest } from './render-messages.js';
import { renderParsed } from './render-template.js';

const MAX_SOURCE = 8_192;
const MAX_DATA = 32_768;
const LIMITS = { maxSteps: 1_000, maxOutput: 65_536 } as const;

/** Functions whose time and result are linear in their arguments and data, like the built-in ones except `printf`. */
const LINEAR_FUNCTIONS: ReadonlySet<string> = new Set([
  'env',
  'envOrDefault',
  'mustEnv',
  'key',
  'keyExists',
  'keyOrDefault',
  'service',
  'services',
  'nomadVar',
  'nomadVarExists',
  'nomadVarList',
  'nomadService',
  'nomadServices',
  'secret',
  'secrets',
  'pkiCert',
  'toJSON',
  'toLower',
  'toUpper',
  'base64Encode',
  'base64Decode',
  'add',
  'subtract',
]);
/** A `printf` whose format is not a literal without widths and argument indexes. */
const UNBOUNDED_PRINTF = /printf(?! "(?:[^"%\\]|%[sdvq]|\\n)*")/;

/**
 * Renders a small template with little data in the calling thread. Most templates qualify, which saves starting a
 * process.
 * @returns `undefined` if the template is not that simple, or fails in any way
 */
export function renderSimple(request: RenderRequest): Rendered | undefined {
  const { data, delimiters, source } = request;
  if (typeof source !== 'string' || source.length > MAX_SOURCE || UNBOUNDED_PRINTF.test(source)) return undefined;
  // Such a delimiter could pass for the format of a `printf` that gets its real one from a pipe.
  if (/[\s"]/.test(delimiters.right)) return undefined;
  let size = 0;
  for (const [key, { length }] of data) size += key.length + length;
  if (size > MAX_DATA) return undefined;
  try {
    const template = new BoundedTemplate(source, { delimiters, hasFunction: (name) => LINEAR_FUNCTIONS.has(name) });
    const rendered = renderParsed(template, request);
    return template.isFinished ? rendered : undefined;
  } catch {
    return undefined;
  }
}

class BoundedTemplate extends Template {
  /** Whether it ran to completion. Errors are suppressed while data is missing. */
  isFinished = false;

  override render(options?: Partial<RenderOptions>): string {
    const text = super.render({ ...options, ...LIMITS });
    this.isFinished = true;
    return text;
  }
}
