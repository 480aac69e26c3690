import { posix } from 'node:path';
import type { Package } from '#workstation';
import { splitCommands, splitWords } from './shell-words.js';

/** One command of a script, after calls of other scripts have been replaced by their commands. */
export interface Step {
  readonly text: string;
  /** Its working directory, relative to the project. */
  readonly directory: string;
  readonly env: Readonly<Record<string, string>>;
  /** The program and its arguments, without the launchers before them; `undefined` if it needs a shell. */
  readonly words: readonly string[] | undefined;
  /** The scripts through which it was called, outermost first. */
  readonly scripts: readonly string[];
  /** The loader of `.env` files that was left out. */
  readonly loader?: string;
}

type Context = Pick<Step, 'directory' | 'env' | 'scripts'>;

const MANAGER = /^(?:p?npm|yarn|bun)$/;
const QUIET = /^(?:-s|--silent|-y|--yes|--no-install|--if-present)$/;
const FILE_TOOLS = /^(?:cp|mkdir|ln|tsc|copyfiles|cpy|ncp)$/;

/** The commands that `npm run NAME` runs, up to the last one of that script. */
export const readScript = (project: Package, name: string): readonly Step[] =>
  readCall(project, { name, args: [] }, { directory: '.', env: {}, scripts: [] }, true);

/** The commands of a line, as of a `Procfile`. */
export const readLine = (project: Package, line: string): readonly Step[] =>
  readSteps(project, line, { directory: '.', env: {}, scripts: [] }, true);

/** The command or the package that it runs, without a path or a version. */
export const programOf = ({ words }: Pick<Step, 'words'>): string =>
  (words?.[0] ?? '').replace(/^(?:\.\/)?node_modules\/\.bin\//, '').replace(/(?<=\w)@[^@/]*$/, '');

export const isOfBuildScript = ({ manifest }: Package, { scripts, text }: Step): boolean =>
  scripts.some((name) => /^(?:pre|post)?build$/.test(name)) ||
  splitCommands(manifest.scripts['build'] ?? '').includes(text);

/** Whether its result is files in the project, which a pre-deploy step could not pass on. */
export function writesFiles({ words: [program = '', ...args] = [] }: Step): boolean {
  if (FILE_TOOLS.test(program)) return !args.some((each) => /^[/~]/.test(each));
  return program !== 'node' && /^(?:build|generate)$/.test(args[0] ?? '');
}

/** @param isLast - whether nothing follows, so that a script after the last command would never run */
function readSteps(project: Package, script: string, outer: Context, isLast: boolean): readonly Step[] {
  let { directory, env } = outer;
  return splitCommands(script).flatMap((text, at, all): readonly Step[] => {
    const words = splitWords(text);
    if (words === undefined) return [{ ...outer, directory, env, text, words }];
    const own = { ...env };
    while (/^(?:\w+=|(?:cross-env|env|exec|export|set)$)/.test(words[0] ?? '')) {
      const [key = '', ...value] = (words.shift() ?? '').split('=');
      if (value.length > 0) own[key] = value.join('=');
    }
    if (words.length === 0) env = own;
    else if (words[0] === 'cd') directory = posix.join(directory, words[1] ?? '');
    if (words.length === 0 || words[0] === 'cd') return [];
    const loader = /^(?:dotenvx?|env-cmd)$/.test(words[0] ?? '') ? words[0] : undefined;
    const loaded = loader === undefined ? words : words.slice(words.includes('--') ? words.indexOf('--') + 1 : 1);
    const context = { ...outer, directory, env: own };
    const call = directory === '.' ? findCall(project, loaded) : undefined;
    if (call !== undefined && !outer.scripts.includes(call.name))
      return readCall(project, call, context, isLast && at === all.length - 1);
    return [{ ...context, text, words: withoutRunner(loaded), ...(loader !== undefined && { loader }) }];
  });
}

interface Call {
  readonly name: string;
  readonly args: readonly string[];
}

function readCall(project: Package, { name, args }: Call, outer: Context, isLast: boolean): readonly Step[] {
  const { scripts } = project.manifest;
  const quoted = args.map((each) => (each === '${NOMAD_PORT_http}' ? '$PORT' : `'${each.replaceAll("'", `'"'"'`)}'`));
  const read = (script: string, extra: readonly string[], isEnd: boolean): readonly Step[] =>
    Object.hasOwn(scripts, script) && !outer.scripts.includes(script)
      ? readSteps(
          project,
          [scripts[script], ...extra].join(' '),
          { ...outer, scripts: [...outer.scripts, script] },
          isEnd,
        )
      : [];
  return [
    ...read(`pre${name}`, [], false),
    ...read(name, quoted, isLast),
    ...(isLast ? [] : read(`post${name}`, [], false)),
  ];
}

function findCall({ manifest }: Package, [program = '', ...rest]: readonly string[]): Call | undefined {
  if (!MANAGER.test(program) && !(program === 'node' && /^--run(?:=|$)/.test(rest[0] ?? ''))) return undefined;
  const words = [...(rest[0]?.split('=') ?? []), ...rest.slice(1)];
  while (QUIET.test(words[0] ?? '') || /^(?:run|run-script|--run)$/.test(words[0] ?? '')) words.shift();
  const [name = '', ...args] = words;
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : program === 'npm' ? args : [];
  // Other options, such as those for workspaces, can lead to another package.
  if (!Object.hasOwn(manifest.scripts, name) || own.some((each) => each.startsWith('-') && !QUIET.test(each)))
    return undefined;
  return {
    name,
    args: [...own.filter((each) => !QUIET.test(each)), ...args.slice(own.length).filter((each) => each !== '--')],
  };
}

/** Drops `npx` and its kin, which only find a command. */
function withoutRunner(words: readonly string[]): readonly string[] {
  const [program = '', next = ''] = words;
  const isExec = MANAGER.test(program) && /^(?:exec|x)$/.test(next);
  const isRunner = /^(?:npx|bunx)$/.test(program) || (/^(?:yarn|pnpm)$/.test(program) && /^(?!workspace)\w/.test(next));
  if (!isExec && !isRunner) return words;
  const rest = words.slice(isExec || next === 'run' ? 2 : 1);
  while (QUIET.test(rest[0] ?? '') || rest[0] === '--') rest.shift();
  return rest;
}
