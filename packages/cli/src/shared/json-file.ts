import { jsonSyntaxProblem } from '@steppe/domain/internal';

/** Parses a file with a JSON object. @throws an `Error` with the line and the column, and without the content, which may be secret */
export function parseJsonFile(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    const problem = jsonSyntaxProblem(text);
    throw new Error(`it is not JSON${problem === undefined ? '' : `: ${problem}`}`, { cause: error });
  }
}
