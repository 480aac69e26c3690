import { patternOrProblem, type CompiledPattern } from '@steppe/values';
import { TEXT } from '../values/type.js';
import { stringArgument, textWithin } from './arguments.js';
import { FunctionError, type HclFunction } from './hcl-function.js';

/** Shorter results are created without calculating their length first. */
const SHORT = 100_000;

export const PATTERN_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  regex_replace: {
    parameters: [
      { name: 'str', type: TEXT },
      { name: 'pattern', type: TEXT },
      { name: 'replace', type: TEXT },
    ],
    returns: TEXT,
    call: ([str, expression, replace], { budget }) => {
      const [source, template] = [stringArgument(str), stringArgument(replace)];
      const pattern = patternOrProblem(stringArgument(expression));
      if (typeof pattern === 'string') throw new FunctionError(pattern);
      if ((source.length + 1) * (template.length + 1) > SHORT) {
        budget.takeText(longestResult(pattern, source, template));
      }
      return textWithin(budget, pattern.replaceAll(source, template));
    },
  },
};

/** Upper bound for the length of a result, because every reference in the template may insert the whole match. */
function longestResult(pattern: CompiledPattern, source: string, template: string): number {
  const kept = pattern.replaceAll(source, '').length;
  const matches = pattern.replaceAll(source, '-').length - kept;
  const references = template.split('$').length - 1;
  return kept + references * (source.length - kept) + matches * template.length;
}
