import { DiagnosticError, hasErrors, type Diagnostic } from '../diagnostics/diagnostic.js';
import { Budget, type BudgetLimits } from '../evaluation/budget.js';
import { Evaluator } from '../evaluation/evaluator.js';
import { Scope } from '../evaluation/scope.js';
import type { HclFunction } from '../functions/hcl-function.js';
import { STANDARD_FUNCTIONS } from '../functions/standard-functions.js';
import { SourceText } from '../source/source-text.js';
import { parseBody } from '../syntax/body-parser.js';
import { fromPlain } from '../values/plain.js';
import type { BlockContent } from './block-content.js';
import { BlockReader } from './block-reader.js';
import type { BlockShape } from './block-shape.js';

export interface HclOptions {
  /** Permitted contents of the text. */
  readonly shape: BlockShape;
  /** Name of the text in errors; default `input.hcl`. */
  readonly name?: string;
  /** Values that expressions can use by name, as plain JavaScript. */
  readonly names?: Readonly<Record<string, unknown>>;
  /** Default: the standard functions, none of which reads files. */
  readonly functions?: ReadonlyMap<string, HclFunction>;
  readonly limits?: Partial<BudgetLimits>;
}

export interface HclDocument {
  /** `undefined` if there are errors. */
  readonly content: BlockContent | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

/** Parses HCL 2, evaluates its expressions, and checks it against a shape. */
export function readHcl(text: string, options: HclOptions): HclDocument {
  const { shape, name = 'input.hcl', names = {}, functions = STANDARD_FUNCTIONS, limits } = options;
  const source = new SourceText(name, text);
  const { body, diagnostics } = parseBody(source);
  if (hasErrors(diagnostics)) return { content: undefined, diagnostics };
  const evaluator = new Evaluator({ source, functions, budget: new Budget(limits), otherNames: 'error' });
  const reader = new BlockReader(evaluator);
  const scope = new Scope(Object.entries(names).map(([key, value]) => [key, fromPlain(value)]));
  try {
    const content = reader.read(body, shape, scope);
    if (!evaluator.hasProblems) reader.finish();
    const found = evaluator.takeDiagnostics();
    return { content: hasErrors(found) ? undefined : content, diagnostics: found };
  } catch (error) {
    if (!(error instanceof DiagnosticError)) throw error;
    return { content: undefined, diagnostics: [...evaluator.takeDiagnostics(), error.diagnostic] };
  }
}
