import { parseJsonDocument, type Hcl1SyntaxDetail } from '@steppe/hcl/internal';
import { isSteppeError, type SteppeError } from '@steppe/values';

/**
 * Finds the first syntax error in a text that should be a JSON object. The errors of `JSON.parse` have no line, and may
 * quote secrets.
 * @returns such as `line 3, column 7: expected ':'`; `undefined` if none is found
 */
export function jsonSyntaxProblem(text: string): string | undefined {
  try {
    parseJsonDocument(text);
    return undefined;
  } catch (error) {
    // The parser's regular expressions can overflow the stack on strings of many megabytes.
    if (!isSteppeError(error, 'HCL_SYNTAX')) return undefined;
    const { at, problem } = (error as SteppeError<Hcl1SyntaxDetail>).detail;
    const [, bracket] = /, got: "([}\]])"$/.exec(problem) ?? [];
    const cause =
      bracket !== undefined && followsComma(text, at)
        ? `JSON allows no comma before '${bracket}'`
        : problem.replace(/, got: ".*$/s, '');
    return `line ${at.line}, column ${at.column}: ${cause}`;
  }
}

function followsComma(text: string, { line, column }: Hcl1SyntaxDetail['at']): boolean {
  const lines = text.split('\n', line);
  // Columns count code points.
  const start = Array.from(lines.pop() ?? '')
    .slice(0, column - 1)
    .join('');
  return [...lines, start].join('').trimEnd().endsWith(',');
}

/** Parses a file with a JSON object. @throws an `Error` with the line and the column, and without the content, which may be secret */
export function parseJsonFile(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    const problem = jsonSyntaxProblem(text);
    throw new Error(`it is not JSON${problem === undefined ? '' : `: ${problem}`}`, { cause: error });
  }
}
