import { object, unknown, type Body, type Expression, type Scope, type SourceText, type Value } from '@steppe/hcl';
import { ANY, referencesIn } from '@steppe/hcl/internal';
import { rangeOf, type FileContext } from './file-context.js';

interface Definition {
  readonly expression: Expression;
  /** Other local values that it refers to. */
  readonly uses: readonly string[];
}

/** The values of all `locals` blocks, which may refer to one another in any order. */
export function evaluateLocals(body: Body, scope: Scope, context: FileContext): ReadonlyMap<string, Value> {
  const expressions = new Map(
    body.blocks
      .filter(({ type }) => type === 'locals')
      .flatMap(({ body: inner }) => inner.attributes)
      .map(({ name, value }) => [name, value]),
  );
  const definitions = new Map(
    Array.from(expressions, ([name, expression]): readonly [string, Definition] => [
      name,
      { expression, uses: usedLocals(expression, expressions) },
    ]),
  );
  const values = new Map<string, Value>();
  const evaluator = context.evaluator(body.source);
  for (const name of inOrderOfUse(definitions, body.source, context)) {
    const definition = definitions.get(name);
    if (definition === undefined) continue;
    const used = definition.uses.map((each): readonly [string, Value] => [each, values.get(each) ?? unknown(ANY)]);
    values.set(name, evaluator.evaluate(definition.expression, scope.with([['local', object(used)]])));
  }
  context.diagnostics.push(...evaluator.takeDiagnostics());
  return values;
}

function usedLocals(expression: Expression, all: ReadonlyMap<string, Expression>): readonly string[] {
  const references = referencesIn(expression).filter(({ name }) => name === 'local');
  // `local` without an attribute is the object with all of them.
  if (references.some(({ attribute }) => attribute === undefined)) return [...all.keys()];
  const names = references.map(({ attribute }) => attribute ?? '').filter((name) => all.has(name));
  return [...new Set(names)];
}

/** Sorts names topologically, and reports circular references. */
function inOrderOfUse(
  definitions: ReadonlyMap<string, Definition>,
  source: SourceText,
  context: FileContext,
): readonly string[] {
  const done = new Set<string>();
  const open = new Set<string>();
  for (const first of definitions.keys()) {
    const stack = [first];
    for (let name = stack.at(-1); name !== undefined; name = stack.at(-1)) {
      const uses = definitions.get(name)?.uses ?? [];
      const next = open.has(name) || done.has(name) ? undefined : uses.filter((each) => !done.has(each));
      if (next === undefined) {
        // Everything that it refers to has been processed.
        stack.pop();
        open.delete(name);
        done.add(name);
        continue;
      }
      open.add(name);
      const circular = next.find((each) => open.has(each));
      if (circular !== undefined) {
        const { expression } = definitions.get(name) as Definition;
        const place = referencesIn(expression).find(({ attribute }) => attribute === circular) ?? expression;
        const detail = `The value of local.${name} depends on itself: local.${circular} uses it, directly or through others.`;
        context.report(rangeOf(source, place), 'Circular local values', detail);
      }
      stack.push(...next.filter((each) => !open.has(each)));
    }
  }
  return [...done];
}
