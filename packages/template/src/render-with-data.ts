import { DataRecorder } from './data/data-recorder.js';
import type { DataRequest, TemplateData } from './data/data-request.js';
import type { RenderOptions } from './evaluation/evaluator.js';
import type { Template } from './template.js';
import type { GoFunctions } from './values/go-function.js';

export interface DataRenderOptions extends Omit<RenderOptions, 'functions'> {
  readonly data: TemplateData;
  /** Creates the functions that read the data. */
  readonly functions: (data: TemplateData) => GoFunctions;
}

export interface Rendering {
  /** `undefined` while data is missing. */
  readonly text: string | undefined;
  /** All data that the template has used. A change of any of it may change the text. */
  readonly requests: readonly DataRequest[];
  readonly missing: readonly DataRequest[];
}

/**
 * Renders a template with the data that has arrived. While data is missing, the template runs with empty values to find
 * out what else it needs, and its errors are ignored.
 * @throws TEMPLATE_FAILED, TEMPLATE_TOO_LARGE
 */
export function renderWithData(template: Template, options: DataRenderOptions): Rendering {
  const recorder = new DataRecorder(options.data);
  let text: string | undefined;
  try {
    text = template.render({ ...options, functions: options.functions(recorder) });
  } catch (error) {
    if (recorder.missing.length === 0) throw error;
  }
  const { missing, requests } = recorder;
  return { text: missing.length === 0 ? text : undefined, requests, missing };
}
