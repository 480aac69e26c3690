import {
  Evaluator,
  type Budget,
  type Diagnostic,
  type HclFunction,
  type SourceRange,
  type SourceText,
  type Span,
} from '@steppe/hcl';
import { errorAt } from '@steppe/hcl/internal';

/** Shared by everything that reads one job: functions, limits, and the problems found. */
export class FileContext {
  readonly functions: ReadonlyMap<string, HclFunction>;
  readonly budget: Budget;
  readonly diagnostics: Diagnostic[] = [];

  constructor(functions: ReadonlyMap<string, HclFunction>, budget: Budget) {
    this.functions = functions;
    this.budget = budget;
  }

  /** Evaluates expressions with variables and functions. Names that only clients know are kept as text. */
  evaluator(source: SourceText): Evaluator {
    return new Evaluator({ source, functions: this.functions, budget: this.budget, otherNames: 'text' });
  }

  /** Evaluates expressions that must be constant. */
  createConstantEvaluator(source: SourceText): Evaluator {
    return new Evaluator({ source, functions: undefined, budget: this.budget, otherNames: 'error' });
  }

  report(range: SourceRange | undefined, summary: string, detail: string): void {
    this.diagnostics.push(errorAt(range, summary, detail));
  }
}

export const rangeOf = (source: SourceText, { start, end }: Span): SourceRange => ({ source, start, end });
