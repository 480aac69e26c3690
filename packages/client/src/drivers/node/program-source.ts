import { compileFunction } from 'node:vm';

/** The behaviour of a main module's top-level code, including the functions that it uses. */
export interface ProgramTraits {
  readonly checksMainModule: boolean;
  /** Its source has the name of its default export, besides defining and exporting it. */
  readonly namesExport: boolean;
  /** A callback of its top-level code can reach the default export. */
  readonly mayCallLater: boolean;
  readonly callsExport: boolean;
  /** It passes its default export to a function. */
  readonly passesExport: boolean;
  /** It calls or passes its default export, perhaps only when the process stops. */
  readonly usesExport: boolean;
  /** It only imports, defines and exports, so nothing happens unless the driver calls its function. */
  readonly onlyDefines: boolean;
  /** It calls `listen` of its default export, or may leave that to workers. */
  readonly listensOnExport: boolean;
  readonly listensLater: boolean;
  readonly startsWork: boolean;
}

/** A top-level statement of the main module, without comments and literals. */
interface Statement {
  readonly code: string;
  /** The code outside of braces. */
  readonly outline: string;
  /** Its offset in the source. */
  readonly start: number;
}

/**
 * Reads the source of a main module, because nothing at run time tells what it is still going to do with its default export.
 * This recognises the usual forms without a parser, whose syntax tree of a bundle would not fit into a small task.
 * @param exportName - the `name` of the exported function
 * @param environments - the variables before and after the module has loaded
 */
export function analyzeProgram(
  source: string,
  exportName: string,
  environments: readonly NodeJS.ProcessEnv[],
): ProgramTraits {
  const statements = withoutIndirection(splitStatements(source));
  const live = statements.filter((each) => !handlesProcessEvent(each) && !isSwitchedOff(each, source, environments));
  const running = runningStatements(live);
  const names = new Set([exportName, ...statements.flatMap(({ code }) => EXPORTED_NAME.exec(code)?.slice(1) ?? [])]);
  const exportUsesIn = (reached: readonly Statement[]): ReturnType<typeof usesOf> =>
    reached
      // The statement that creates the export may wrap a function of the same name.
      .filter(({ outline }) => !names.has(ASSIGNMENT.exec(outline)?.[1] ?? '='))
      .flatMap(usesOf)
      .filter(({ name }) => names.has(name));
  const uses = exportUsesIn(running);
  const stopHandlers = statements.filter(({ start }) => STOP_HANDLER.test(source.slice(start, start + 40)));
  const untilStop = stopHandlers.length === 0 ? running : runningStatements([...live, ...stopHandlers]);
  return {
    checksMainModule: running.some(checksMainModule),
    namesExport: statements.some(
      (each) =>
        isBesideExport(each, names) &&
        (USES_EXPORTS.test(each.code) || wordsOf(each.code).some((word) => names.has(word))),
    ),
    mayCallLater: reachesExportLater(live, names),
    callsExport: uses.some(({ isCall }) => isCall) || running.some(callsModuleExports),
    passesExport: uses.some(({ isCall }) => !isCall),
    usesExport:
      (untilStop === running ? uses : exportUsesIn(untilStop)).length > 0 || untilStop.some(callsModuleExports),
    onlyDefines: running.every(({ outline }) => !outline.includes('(') || DEFINITION.test(outline)),
    listensOnExport: running.some(
      (statement) => forks(statement) || [...names].some((name) => statement.code.includes(`${name}.listen(`)),
    ),
    listensLater: running.some(listensLater),
    startsWork: running.some(startsWork),
  };
}

const COMMENT = /\/\/.*|\/\*[^]*?(?:\*\/|$)/;
const STRING = /"(?:[^"\\\n]|\\[^])*"?|'(?:[^'\\\n]|\\[^])*'?/;
const REGEXP = /\/(?<=(?:[(,=:[!&|?{;>]|return)\s{0,40}\/)(?:[^/[\\\n]|\\.|\[(?:[^\]\\\n]|\\.)*\]?)*\/?/;
const TEMPLATE_TEXT = /(?:[^`\\$]|\\[^]|\$(?!\{))*(?:`|\$\{)?/y;
const EXPORTED_NAME =
  /^(?:export default|module\.exports ?=|exports\.default ?=) ?([\w$]+);?$|[{, ]([\w$]+) as default\b/;
const DECLARATION = /^(?:export )?(?:default )?(?:async )?(?:function|class)\b[ *]{0,3}([\w$]*)/;
const ASSIGNMENT = /^(?:export default|(?:export )?(?:const |let |var )?([\w$.]+)(?::[^=]*| )?=) ?/;
const FUNCTION = /^(?:async ?)?(?:function\b|(?:\([^()]*\)(?::[^=]*| )?|[\w$]+ ?)=>)/;

const DEFINITION = /^(?:import|export|const|let|var|function|async function|class)\b|^__/;
const STOP_HANDLER = /^process\.(?:on|once)\(\s*.(?:SIG(?:TERM|INT|QUIT)|exit|uncaught|unhandled)/;

/** Bundlers wrap each dependency in a function, and label functions with `__name`. */
const ONLY_EXPORTS = /^(?:export default|(?:module\.)?exports(?:\.default)? ?=|Object\.|__name\()|__commonJS\(/;
const USES_EXPORTS = /(?:module\.exports|exports\.default)(?! ?[=.:\w])/;

/** How compilers define the default export of a CommonJS module. */
const EXPORT_GETTER =
  /(?:\bdefault|"): ?\(\) ?=> ?\(?[\w$]+\)?(?= ?[,}])|\b(?:default: ?function ?|get default)\(\) ?\{ ?return [\w$]+;? ?\}/g;
const EXPORTED_MEMBER = /^(?:export default |module\.exports ?= ?|exports\.default ?= ?)(([\w$]+)\.[\w$]+);?$/;

/** Removes the getter of the default export, which is no use of it, and lets an object stand for its exported method. */
function withoutIndirection(statements: readonly Statement[]): readonly Statement[] {
  const [, member, owner = ''] = statements.map(({ code }) => EXPORTED_MEMBER.exec(code)).find(Boolean) ?? [];
  const direct = (text: string): string =>
    member === undefined || owner === 'exports' ? text : text.replaceAll(member, () => owner);
  return statements.map(({ code, outline, start }) => ({
    code: direct(code.replaceAll(EXPORT_GETTER, '')),
    outline: direct(outline),
    start,
  }));
}

function splitStatements(source: string): Statement[] {
  const tokens = new RegExp(`(${COMMENT.source}|^#!.*|\\s+)|(${STRING.source}|${REGEXP.source})|[\\w$]+|[^]`, 'y');
  const statements: Statement[] = [];
  const open: string[] = [];
  let code: string[] = [];
  let outline: string[] = [];
  let last = '';
  let start: number | undefined;
  const endStatement = (): void => {
    statements.push({ code: code.join('').trim(), outline: outline.join('').trim(), start: start ?? 0 });
    [code, outline, start] = [[], [], undefined];
  };
  for (let match = tokens.exec(source); match !== null; match = tokens.exec(source)) {
    if (match[1] !== undefined) {
      const continues = /[=>,?:&|]/.test(last) || /[{.]/.test(source.charAt(tokens.lastIndex));
      if (open.length === 0 && match[1].includes('\n') && !continues) endStatement();
      else for (const text of [code, outline]) if (text.at(-1) !== ' ') text.push(' ');
      continue;
    }
    start ??= match.index;
    last = match[2] === undefined ? match[0] : '"';
    const closed = ')]}'.includes(last) ? open.pop() : undefined;
    if (last === '`' || closed === '`') {
      TEMPLATE_TEXT.lastIndex = tokens.lastIndex;
      if (TEMPLATE_TEXT.exec(source)?.[0].endsWith('${') === true) open.push('`');
      tokens.lastIndex = TEMPLATE_TEXT.lastIndex;
      last = '"';
    }
    code.push(last);
    if (!open.includes('{')) outline.push(last);
    if ('([{'.includes(last)) open.push(last);
    if (open.length === 0 && ';}'.includes(last)) endStatement();
  }
  endStatement();
  return statements;
}

/** The statements that do more than define a function, and the definitions that they reach. */
function runningStatements(statements: readonly Statement[]): Statement[] {
  const definitions = new Map<string, Statement>();
  const running = new Set<Statement>();
  for (const statement of statements) {
    const { outline } = statement;
    const isAssigned = FUNCTION.test(outline.replace(ASSIGNMENT, ''));
    const definition = DECLARATION.exec(outline) ?? (isAssigned ? ASSIGNMENT.exec(outline) : null);
    if (definition !== null) definitions.set(definition[1] ?? '', statement);
    else if (!ONLY_EXPORTS.test(outline)) running.add(statement);
  }
  for (const statement of running) {
    for (const { name } of usesOf(statement)) running.add(definitions.get(name) ?? statement);
  }
  return [...running];
}

/** The name that a statement gives to a function or to data, without running anything. */
function definedName({ outline }: Statement): string | undefined {
  const value = outline.replace(ASSIGNMENT, '');
  const isInert = FUNCTION.test(value) || !value.includes('(');
  return (DECLARATION.exec(outline) ?? (isInert ? ASSIGNMENT.exec(outline) : null))?.[1];
}

/** Whether a statement neither creates nor exports the default export. */
const isBesideExport = ({ outline }: Statement, names: ReadonlySet<string>): boolean =>
  !ONLY_EXPORTS.test(outline) &&
  !/^export ?\{/.test(outline) &&
  !names.has((DECLARATION.exec(outline) ?? ASSIGNMENT.exec(outline))?.[1] ?? '=');

/** The names of variables in code, except those of which it only reads a property. */
const wordsOf = (code: string): readonly string[] =>
  code.match(
    /(?<![\w$.])(?<![{,] ?(?=[\w$]+ ?:))(?!default\b)[\w$]+(?![\w$]|\.(?!call|apply|bind)|\([^()]{0,200}\) ?\{)/g,
  ) ?? [];

/** Follows the names in the top-level code. Its own calls of the export are over when the module has loaded. */
function reachesExportLater(statements: readonly Statement[], names: ReadonlySet<string>): boolean {
  const definitions = new Map<string, Statement>();
  const reached = new Set<Statement>();
  for (const statement of statements.filter((each) => isBesideExport(each, names))) {
    const name = definedName(statement);
    if (name !== undefined) definitions.set(name, statement);
    else reached.add({ ...statement, code: withoutOwnCalls(statement.code, names) });
  }
  for (const statement of reached) {
    if (USES_EXPORTS.test(statement.code)) return true;
    for (const word of new Set(wordsOf(statement.code))) {
      if (!names.has(word)) reached.add(definitions.get(word) ?? statement);
      else if (meansExport(statement, word)) return true;
    }
  }
  return false;
}

function withoutOwnCalls(code: string, names: ReadonlySet<string>): string {
  const [direct = ''] = code.split(/=>|\bfunction\b/, 1);
  return (
    direct.replaceAll(/(?<![\w$])([\w$]+)\(/g, (call, name: string) => (names.has(name) ? '(' : call)) +
    code.slice(direct.length)
  );
}

/** A statement may declare the name anew. In a bundle that is one statement, that declaration may be the export. */
function meansExport(statement: Statement, word: string): boolean {
  const name = word.replaceAll('$', String.raw`\$`);
  const parameter = new RegExp(String.raw`(?<![\w$.])${name}(?: ?=>|(?:,[^()]{0,200})?\) ?(?:=>|\{)|(?= of | in ))`);
  const variable = new RegExp(String.raw`(?:const|let|var|function|,) ?${name}(?: ?=[^=>]|\([^()]{0,200}\) ?\{)`);
  if (parameter.test(statement.code)) return false;
  return !variable.test(statement.code) || usesOf(statement).some((use) => use.name === word);
}

/** The names that a statement calls, or passes to a function. */
function usesOf({ code, outline }: Statement): { readonly name: string; readonly isCall: boolean }[] {
  const calls = /(?<![\w$.]|function )([\w$]+)(?:\.call|\.apply)?\((?![^()]{0,200}\) ?\{)/g;
  const passes = /(?:[\w$]\(|,) ?([\w$]+)(?= ?\)|,[^(){}[\]]{0,200}[(){])/g;
  const loopVariable = /^for(?: await)? ?\((?:const|let) ([\w$]+)/.exec(outline)?.[1];
  return [calls, passes].flatMap((pattern) => {
    const namesIn = (text: string): string[] =>
      Array.from(text.matchAll(pattern), ([, name = '']) => name).filter((name) => name !== loopVariable);
    // Minifiers reuse short names in inner scopes.
    const names = new Set([
      ...namesIn(outline.split(/[\w$]\)? ?=>|\bfunction\b/, 1).join('')),
      ...namesIn(code).filter((name) => name.length > 2),
    ]);
    return Array.from(names, (name) => ({ name, isCall: pattern === calls }));
  });
}

const checksMainModule = ({ outline }: Statement): boolean =>
  /\brequire\.main ?===? ?module|module ?===? ?require\.main|!module\.parent|import\.meta\.main/.test(outline) ||
  [/argv\[1\]/, /import\.meta|__filename/, /==/].every((part) => part.test(outline));

const callsModuleExports = ({ outline }: Statement): boolean =>
  /(?:module\.exports|exports\.default\)?)\(/.test(outline);

/** Handlers of signals and errors do not start a program. */
const handlesProcessEvent = ({ outline }: Statement): boolean => /^process\.(?:on|once)\(/.test(outline);

const IF_CONDITION = /^if\s*\(((?:[^()]|\([^()]*\))+)\)/;
const PLAIN_OPERAND = /process\.env(?:\.\w+|\["\])|\b(?:typeof|undefined|null)\b/g;

/** Whether a statement is an `if` that only compares variables and literals, and whose condition is false. */
function isSwitchedOff(
  { outline, start }: Statement,
  source: string,
  environments: readonly NodeJS.ProcessEnv[],
): boolean {
  const [, operands] = IF_CONDITION.exec(outline) ?? [];
  if (operands === undefined || !/^[!=&|?()" ]*$/.test(operands.replaceAll(PLAIN_OPERAND, ''))) return false;
  const [, condition] = IF_CONDITION.exec(source.slice(start, start + 400)) ?? [];
  try {
    const evaluate = compileFunction(`return (${condition ?? 'true'})`, ['process']) as (scope: object) => unknown;
    return environments.every((env) => !evaluate({ env: { ...env } }));
  } catch {
    // A literal contains a parenthesis.
    return false;
  }
}

const forks = ({ code }: Statement): boolean => /\.fork\(\)|cluster\.fork\(/.test(code);

/** Whether a statement begins work that may go on after the module has loaded, and that has an end. */
const startsWork = ({ outline }: Statement): boolean =>
  /^(?:void )?(?:\(async\b|(?!(?:setInterval|require|if|for|__\w+)\()[\w$]+\()/.test(outline) ||
  (/^[\w$.]+\(/.test(outline) && outline.includes('.then('));

/** Whether a statement listens in a function, which may not have run yet, or leaves that to workers. */
const listensLater = (statement: Statement): boolean =>
  /=>|\b(?:function|class)\b/.test(statement.code.slice(0, statement.code.lastIndexOf('.listen(') + 1)) ||
  forks(statement);

/** Whether a function takes a property of the context from its first parameter. */
export function readsContext(source: string): boolean {
  const [, bare, first = bare] = /^(?:async )?([\w$]+) ?=>|^[^(]*\(\s*([\w$]+|\{[^}]*)/.exec(source) ?? [];
  if (first === undefined) return false;
  if (/^(?:ctx|context)$/.test(first)) return true;
  const pattern = first.startsWith('{') ? first : source.slice(0, source.indexOf(`} = ${first}`) + 1);
  return ['signal', 'args', 'env', 'allocation'].some(
    (key) => pattern.includes(key) || source.includes(`${first}.${key}`),
  );
}

/** The name of the function that a module declares and exports as its default, which may be empty. */
export function findExportedFunction(source: string): string | undefined {
  const statements = splitStatements(source);
  const names = new Set(statements.flatMap(({ code }) => EXPORTED_NAME.exec(code)?.slice(1) ?? []));
  for (const { outline } of statements) {
    if (!FUNCTION.test(outline.replace(ASSIGNMENT, '').replace(/^export /, ''))) continue;
    const name = (DECLARATION.exec(outline) ?? ASSIGNMENT.exec(outline))?.[1] ?? '';
    if (outline.startsWith('export default') || names.has(name)) return name;
  }
  return undefined;
}
