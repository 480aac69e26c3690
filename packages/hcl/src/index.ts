/**
 * HCL 2 with expressions, functions and diagnostics that quote the source, and the HCL 1 of configuration and policy files.
 * @packageDocumentation
 */
export { parseHcl1 } from './hcl1/hcl-parser.js';
export type { JsonDocumentOptions } from './hcl1/json-parser.js';
export type { Hcl1Entry, Hcl1Object, Hcl1Value, Position } from './hcl1/document.js';

export { SourceText } from './source/source-text.js';
export type { DecodedText, SourcePosition, SourceRange } from './source/source-text.js';
export { explainDiagnostic, formatDiagnostic } from './diagnostics/diagnostic.js';
export type { Diagnostic } from './diagnostics/diagnostic.js';
export { parseBody } from './syntax/body-parser.js';
export type { ParsedBody } from './syntax/body-parser.js';
export { parseExpression } from './syntax/parse-expression.js';
export { parseJsonBody } from './json/json-body.js';
export type { Attribute, Block, Body, Expression, Label, Span } from './syntax/nodes.js';
export { Budget } from './evaluation/budget.js';
export type { BudgetLimits } from './evaluation/budget.js';
export type { EvaluationOptions } from './evaluation/evaluation.js';
export { Evaluator } from './evaluation/evaluator.js';
export type { KeptReference } from './evaluation/evaluator.js';
export { bcryptFunction } from './functions/bcrypt.js';
export type { BcryptOptions } from './functions/bcrypt.js';
export { Scope } from './evaluation/scope.js';
export { formatHcl } from './format/format-hcl.js';
export type { FormattedHcl } from './format/format-hcl.js';
export { readHcl } from './reading/read-hcl.js';
export type { HclDocument, HclOptions } from './reading/read-hcl.js';
export { BlockReader } from './reading/block-reader.js';
export type { BlockContent, GivenBlock, GivenValue } from './reading/block-content.js';
export type { AttributeShape, BlockShape, ContentShape, NestedShape } from './reading/block-shape.js';
export { DURATION, EXPRESSION, integerOfBits, ofType } from './reading/readers.js';
export { fromPlain, toPlain } from './values/plain.js';
export { listOf, mapOf, TEXT } from './values/type.js';
export type { Type } from './values/type.js';
export { object, text, unknown } from './values/value.js';
export type { Value } from './values/value.js';
export type { FunctionContext, HclFunction, Parameter } from './functions/hcl-function.js';
export { STANDARD_FUNCTIONS } from './functions/standard-functions.js';
export { fileFunctions } from './functions/file-functions.js';
export type { FileFunctionOptions } from './functions/file-functions.js';
