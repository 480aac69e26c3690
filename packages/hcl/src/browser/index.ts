/**
 * The parser of HCL 1, without the modules of Node.js that the functions of HCL 2 import. Not a public API.
 * @packageDocumentation
 */
export { parseHcl1 } from '../hcl1/hcl-parser.js';
export type { Hcl1Entry, Hcl1SyntaxDetail, Hcl1Value, Position } from '../hcl1/document.js';
