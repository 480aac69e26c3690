import { Evaluator, type RenderOptions } from './evaluation/evaluator.js';
import { BUILT_IN_FUNCTIONS } from './functions/built-in.js';
import { parseTemplate, type ParsedTemplates } from './syntax/parser.js';
import type { Delimiters } from './syntax/scanner.js';
import { tooLarge } from './syntax/template-error.js';

export interface TemplateOptions {
  /** Default: `{{` and `}}`. */
  readonly delimiters?: Partial<Delimiters>;
  /** Whether there is a function with this name, besides the built-in ones; default: none. */
  readonly hasFunction?: (name: string) => boolean;
}

/** Maximum length of a template's source, in characters. */
const MAX_SOURCE = 16_000_000;

/** A parsed template in the language of Go's `text/template`, which can be rendered many times. */
export class Template {
  readonly #source: string;
  readonly #templates: ParsedTemplates;

  /** @throws TEMPLATE_SYNTAX, TEMPLATE_TOO_LARGE */
  constructor(source: string, { delimiters = {}, hasFunction = () => false }: TemplateOptions = {}) {
    if (source.length > MAX_SOURCE) throw tooLarge(`template is longer than ${MAX_SOURCE} characters`);
    this.#source = source;
    this.#templates = parseTemplate(source, {
      // Empty delimiters select the defaults.
      delimiters: { left: delimiters.left || '{{', right: delimiters.right || '}}' },
      hasFunction: (name) => Object.hasOwn(BUILT_IN_FUNCTIONS, name) || hasFunction(name),
    });
  }

  /** @throws TEMPLATE_FAILED, TEMPLATE_TOO_LARGE */
  render(options: Partial<RenderOptions> = {}): string {
    const functions = options.functions ?? {};
    return new Evaluator(this.#source, this.#templates, {
      ...options,
      functions,
      builtIn: BUILT_IN_FUNCTIONS,
    }).render();
  }
}
