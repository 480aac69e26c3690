import { parseCheck } from '@steppe/acl';
import { errorMessage } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import { inspect } from 'node:util';

const NAME = /^[a-z\d][a-z\d-]*$/;

type Fields = Readonly<Record<string, unknown>>;

const isText = (value: unknown): value is string => typeof value === 'string' && value.trim() !== '';

/** Validates an entry of the console, which may come from untyped code. @throws an `Error` that names it and the cause */
export function checkEntry(entry: unknown): void {
  const name = isObject(entry) ? entry['name'] : entry;
  if (!isObject(entry) || typeof name !== 'string' || !NAME.test(name)) {
    throw new Error(`a console entry needs a name of lower-case letters, digits and dashes, got ${inspect(name)}`);
  }
  const problem = labelProblem(entry) ?? targetProblem(entry) ?? requirementProblem(entry['requires']);
  if (problem !== undefined) throw new Error(`console entry "${name}": ${problem}`);
}

/** Why the console cannot link to a URL. Other schemes, such as `javascript:`, could run code with the user's token. */
export function urlProblem(url: unknown): string | undefined {
  const parsed = typeof url === 'string' && /^https?:\/\//i.test(url) && URL.canParse(url) ? new URL(url) : undefined;
  if (parsed === undefined) return 'the URL must be valid and begin with http:// or https://';
  return parsed.username === '' && parsed.password === '' ? undefined : 'the URL must not contain credentials';
}

function labelProblem({ title, group, order = 0 }: Fields): string | undefined {
  if (!isText(title)) return 'it needs a title';
  if (group !== undefined && !isText(group)) return '"group" must be a string that is not empty';
  return Number.isFinite(order) ? undefined : '"order" must be a number';
}

function targetProblem({ url, page }: Fields): string | undefined {
  if ((url === undefined) === (page === undefined)) return 'it needs either "url" or "page"';
  if (url !== undefined) return urlProblem(url);
  const isValid = isObject(page) && ('source' in page ? isText(page['source']) && !('file' in page) : 'file' in page);
  return isValid ? undefined : '"page" needs either "file" or "source"';
}

function requirementProblem(requires: unknown): string | undefined {
  if (requires === undefined || (isObject(requires) && isText(requires['check']))) return undefined;
  if (typeof requires !== 'string') return '"requires" must be an ACL check or the name of one';
  try {
    parseCheck(requires, []);
    return undefined;
  } catch (error) {
    return `"requires": ${errorMessage(error)}`;
  }
}
