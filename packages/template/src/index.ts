/**
 * Go's template language, with the functions of task templates.
 * @packageDocumentation
 */
export { Template } from './template.js';
export type { TemplateOptions } from './template.js';
export { renderWithData } from './render-with-data.js';
export type { DataRenderOptions, Rendering } from './render-with-data.js';
export type { MissingKey, RenderOptions } from './evaluation/evaluator.js';
export { isTaskFunction, taskFunctions } from './functions/task-functions.js';
export type { TemplateContext } from './functions/template-context.js';
export { parseEnvFile } from './env-file/parse-env-file.js';
export type { CaRequest } from './data/ca-request.js';
export type { CatalogRequest } from './data/catalog-request.js';
export { requestName } from './data/request-name.js';
export { bytesFromText, textFromBytes } from './values/bytes.js';
export type { GoFunctions } from './values/go-function.js';
export type { GoFunction, GoValue } from './values/go-value.js';
export { goFunction } from './values/go-function.js';
export { fromJson } from './values/json-value.js';
export type {
  DataAnswer,
  DataReplies,
  DataRequest,
  NomadServiceData,
  TemplateData,
  VariableData,
  VariablePlace,
} from './data/data-request.js';
