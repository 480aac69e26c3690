/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { parseJsonDocument } from '../hcl1/json-parser.js';
export { DiagnosticError, errorAt, formatRange, hasErrors, warningAt } from '../diagnostics/diagnostic.js';
export { TypeExpressionError, typeOfExpression } from '../evaluation/type-expression.js';
export { disabledFileFunctions } from '../functions/file-functions.js';
export { syntaxError } from '../hcl1/document.js';
export type { Hcl1SyntaxDetail } from '../hcl1/document.js';
export { isJsonDocument } from '../hcl1/hcl-parser.js';
export { headOf, typeSpanOf } from '../syntax/nodes.js';
export { referencesIn } from '../syntax/references.js';
export { ConversionError, convert } from '../values/convert.js';
export { ANY, BOOL, NUMBER } from '../values/type.js';
export { typeOf } from '../values/value.js';
