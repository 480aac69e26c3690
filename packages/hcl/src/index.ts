/**
 * HCL 2 with expressions, functions and diagnostics that quote the source, and the HCL 1 of configuration and policy files.
 * @packageDocumentation
 */
export { syntaxError } from './hcl1/document.js';
export { isJsonDocument, parseHcl1 } from './hcl1/hcl-parser.js';
export type { JsonDocumentOptions } from './hcl1/json-parser.js';
export type { Hcl1Entry, Hcl1Object, Hcl1SyntaxDetail, Hcl1Value, Position } from './hcl1/document.js';

export { characters, countCharacters, SourceText } from './source/source-text.js';
export type { DecodedText, SourcePosition, SourceRange } from './source/source-text.js';
export {
  DiagnosticError,
  errorAt,
  explainDiagnostic,
  formatDiagnostic,
  formatRange,
  hasErrors,
  warningAt,
} from './diagnostics/diagnostic.js';
export type { Diagnostic } from './diagnostics/diagnostic.js';
export { parseBody } from './syntax/body-parser.js';
export type { ParsedBody } from './syntax/body-parser.js';
export { parseExpression } from './syntax/parse-expression.js';
export { parseJsonBody } from './json/json-body.js';
export { headOf, rootOf, typeSpanOf } from './syntax/nodes.js';
export type { Attribute, Block, Body, Expression, Label, Span } from './syntax/nodes.js';
export { placeOf } from './syntax/place-of.js';
export { Budget, BudgetError, DEFAULT_LIMITS } from './evaluation/budget.js';
export type { BudgetLimits } from './evaluation/budget.js';
export type { EvaluationOptions } from './evaluation/evaluation.js';
export { Evaluator } from './evaluation/evaluator.js';
export type { KeptReference } from './evaluation/evaluator.js';
export { bcryptFunction } from './functions/bcrypt.js';
export type { BcryptOptions } from './functions/bcrypt.js';
export { referencesIn } from './syntax/references.js';
export { Scope } from './evaluation/scope.js';
export { TypeExpressionError, typeOfExpression } from './evaluation/type-expression.js';
export { formatHcl } from './format/format-hcl.js';
export type { FormattedHcl } from './format/format-hcl.js';
export { readHcl } from './reading/read-hcl.js';
export type { HclDocument, HclOptions } from './reading/read-hcl.js';
export { BlockReader } from './reading/block-reader.js';
export type { BlockContent, GivenBlock, GivenValue } from './reading/block-content.js';
export type { AttributeShape, BlockShape, ContentShape, NestedShape } from './reading/block-shape.js';
export { DURATION, EXPRESSION, integerOfBits, ofType, UnsuitableValueError } from './reading/readers.js';
export { ConversionError, convert } from './values/convert.js';
export { fromPlain, toPlain } from './values/plain.js';
export { ANY, BOOL, listOf, mapOf, NUMBER, setOf, TEXT } from './values/type.js';
export type { Type } from './values/type.js';
export { NULL, object, text, typeOf, unknown } from './values/value.js';
export type { Value } from './values/value.js';
export { FunctionError } from './functions/hcl-function.js';
export type { FunctionContext, HclFunction, Parameter } from './functions/hcl-function.js';
export { STANDARD_FUNCTIONS } from './functions/standard-functions.js';
export { disabledFileFunctions, fileFunctions } from './functions/file-functions.js';
export type { FileFunctionOptions } from './functions/file-functions.js';
