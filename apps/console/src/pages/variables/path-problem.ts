const MAX_LENGTH = 128;
/** Variables that tasks or the console read without being told about them. */
const WITH_MEANING = /^nomad\/((jobs|sentinel)(\/|$)|job-templates\/[^/]+$)/;

/** Why no variable can be created at a path; `undefined` if one can. */
export function pathProblem(path: string): string | undefined {
  const [wrong] = /[^\w~/-]/u.exec(path) ?? [];
  if (wrong !== undefined) {
    const named = wrong.trim() === '' ? 'a space' : `"${wrong}"`;
    return `A path may contain only ASCII letters, digits, "-", "_", "~" and "/". This one contains ${named}.`;
  }
  if (path.length > MAX_LENGTH) return `A path may have at most ${MAX_LENGTH} characters. This one has ${path.length}.`;
  if (path.startsWith('/')) return 'A path must not begin with "/".';
  // Its name is still to come.
  if (path === '' || path.endsWith('/')) return undefined;
  if (/^nomad(\/|$)/.test(path) && !WITH_MEANING.test(path)) {
    return '"nomad/" is reserved for job variables, such as "nomad/jobs/web", and job templates, such as "nomad/job-templates/web".';
  }
  return undefined;
}
