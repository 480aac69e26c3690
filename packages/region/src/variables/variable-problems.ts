import type { VariableItems } from '@steppe/domain/internal';
import { goQuote } from '@steppe/values';

const PATH = /^[a-zA-Z0-9\-_~/]{1,128}$/;
const MAX_BYTES = 65_536;

/** Why no variable can have this path; `undefined` if one can. */
export function pathProblem(path: string): string | undefined {
  if (!PATH.test(path)) return `invalid path ${goQuote(path)}`;
  const [top, area, ...below] = path.split('/');
  if (top !== 'nomad') return undefined;
  if (area === undefined) {
    return '"nomad" is a reserved top-level directory path, but you may write variables to "nomad/jobs", "nomad/job-templates", "nomad/sentinel", or below';
  }
  if (area === 'jobs' || area === 'sentinel') return undefined;
  if (area !== 'job-templates') {
    return 'only paths at "nomad/jobs" or "nomad/job-templates" and below are valid paths under the top-level "nomad" directory';
  }
  if (below.length === 1 && below[0] !== '') return undefined;
  return '"nomad/job-templates" is a reserved directory path, but you may write variables at the level below it, for example, "nomad/job-templates/template-name"';
}

/** Why a variable cannot have these items; `undefined` if it can. */
export function itemsProblem(items: VariableItems): string | undefined {
  const bytes = Object.entries(items).reduce((sum, texts) => sum + Buffer.byteLength(texts.join('')), 0);
  return bytes > MAX_BYTES ? 'variables are limited to 64KiB in total size' : undefined;
}
