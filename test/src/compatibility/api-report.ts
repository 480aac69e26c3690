import type { ClassDeclaration, Declaration, Identifier, TsImportType, TsQualifiedName } from '@swc/core';
import { isAbsolute } from 'node:path';
import type { DeclarationFile, SyntaxNode } from './declaration-file.js';
import type { DeclarationGraph, Origin } from './declaration-graph.js';

/** An export of a package entry, such as `Clock` of `@steppe/runtime`. */
export interface PublicName {
  readonly entry: string;
  readonly name: string;
}

export const keyOf = ({ module, name }: Origin): string => `${module}#${name}`;

const LARGE_TYPE_LENGTH = 800;

/** The field of a syntax node that refers to a declaration. */
const REFERENCE: Readonly<Record<string, string>> = {
  TsTypeReference: 'typeName',
  TsTypeQuery: 'exprName',
  Computed: 'expression',
  TsExpressionWithTypeArguments: 'expression',
};

/**
 * Copies the declarations of one package entry into a single module. References to exported names stay imports, so
 * that they resolve to today's types and an incompatibility is reported once, at its cause. Internal types are copied.
 */
export class ApiReport {
  readonly #graph: DeclarationGraph;
  readonly #publicNames: ReadonlyMap<string, PublicName>;
  readonly #largeTypes: Set<string>;
  #pendingInternals = 0;
  readonly #imports = new Map<string, string>();
  readonly #internals = new Map<string, { name: string; source: string }>();

  /**
   * @param publicNames - by {@link keyOf}
   * @param largeTypes - collects the large object types that were copied, across reports
   */
  constructor(graph: DeclarationGraph, publicNames: ReadonlyMap<string, PublicName>, largeTypes = new Set<string>()) {
    this.#largeTypes = largeTypes;
    this.#graph = graph;
    this.#publicNames = publicNames;
  }

  /** The imports and internal types that the copies so far need. */
  get preamble(): readonly string[] {
    return [
      ...[...this.#imports].map(([specifier, alias]) => `import type * as ${alias} from '${specifier}';`).toSorted(),
      ...[...this.#internals.values()].map(({ source }) => source),
    ];
  }

  /** The statements that declare `origin`, under a new name. */
  copy(origin: Origin, name: string): readonly string[] {
    const file = this.#graph.file(origin.module);
    const print: Print = (node) => this.#print(origin.module, file, node);
    return file.declarations
      .filter((declaration) => declaration.name === origin.name)
      .flatMap(({ node }) =>
        node.type === 'ClassDeclaration' ? this.#class(origin, node, name, print) : [renamed(node, print(node), name)],
      )
      .map(compacted);
  }

  /** Splits a class into its public members and its constructor, because private members make a type nominal. */
  #class(origin: Origin, node: ClassDeclaration, name: string, print: Print): readonly string[] {
    const parameters = node.typeParams ? print(node.typeParams) : '';
    const names = node.typeParams ? `<${node.typeParams.parameters.map((each) => each.name.value).join(', ')}>` : '';
    const base = node.superClass?.type === 'Identifier' ? this.#local(origin.module, node.superClass.value) : undefined;
    const heritage = base?.includes('.')
      ? ` extends ${base}${node.superTypeParams ? print(node.superTypeParams) : ''}`
      : '';
    const members = node.body
      .map((member) => print(member).replace(/^abstract /, ''))
      .filter((member) => !/^(?:#|private |protected |set |;)/.test(member))
      .map((member) => member.replace(/^get (\w+)\(\)/, 'readonly $1').replace(/^((?:static )?readonly \w+) =/, '$1:'));
    const construct = `new ${parameters}`;
    const statics = members.flatMap((member) => {
      if (member.startsWith('static ')) return [member.slice('static '.length)];
      if (!member.startsWith('constructor(') || node.isAbstract) return [];
      return [`${member.replace('constructor', construct).replace(/;?$/, '')}: ${this.#reference(origin)}${names};`];
    });
    const own = members.filter((member) => !/^(?:static |constructor\()/.test(member));
    const hasDefaultConstructor = !base && !node.isAbstract && node.body.every(({ type }) => type !== 'Constructor');
    if (hasDefaultConstructor) statics.push(`${construct}(): ${this.#reference(origin)}${names};`);
    const block = (lines: readonly string[]): string => `{${lines.map((line) => `\n    ${line}`).join('')}\n}`;
    const instance = `class ${name}${parameters}${heritage} ${block(own)}`;
    return origin.isTypeOnly ? [instance] : [instance, `const ${name}: ${block(statics)};`];
  }

  #print(path: string, file: DeclarationFile, root: SyntaxNode): string {
    const { span } = root;
    const edits: { start: number; end: number; source: string }[] = [];
    const visit = (value: unknown): void => {
      if (typeof value !== 'object' || value === null) return;
      const node = value as SyntaxNode & Record<string, unknown>;
      if (node.type === 'TsTypeLiteral' && this.#pendingInternals === 0 && this.#isRepeated(file.slice(node.span))) {
        edits.push({ ...node.span, source: 'any' });
        return;
      }
      const referring = node.computed === true ? node.key : node[REFERENCE[node.type] ?? ''];
      const head = leftmost(referring);
      const namespace = head && this.#graph.local(path, head.value);
      if (namespace?.name === '*' && isAbsolute(namespace.module)) {
        const { right } = referring as Partial<TsQualifiedName>;
        const origin = right && this.#graph.exported(namespace.module, right.value);
        if (origin) edits.push({ start: head?.span.start ?? 0, end: right.span.end, source: this.#reference(origin) });
      } else if (head) edits.push({ ...head.span, source: this.#local(path, head.value) });
      if (node.type === 'TsImportType') {
        const { argument, qualifier } = value as TsImportType;
        const first = leftmost(qualifier);
        const origin = first && this.#graph.imported(path, argument.value, first.value);
        if (origin) edits.push({ start: node.span.start, end: first.span.end, source: this.#reference(origin) });
      }
      Object.values(node).forEach(visit);
    };
    visit(root);
    let [result, position] = ['', span.start];
    for (const { start, end, source } of edits.toSorted((a, b) => a.start - b.start)) {
      result += file.slice({ start: position, end: start }) + source;
      position = end;
    }
    return result + file.slice({ start: position, end: span.end });
  }

  /** The compiler inlines inferred types, such as that of a job, at every use. Checking one copy is enough. */
  #isRepeated(source: string): boolean {
    const compact = source.replace(/\s+/g, '');
    if (compact.length < LARGE_TYPE_LENGTH) return false;
    const isRepeated = this.#largeTypes.has(compact);
    this.#largeTypes.add(compact);
    return isRepeated;
  }

  #local(path: string, name: string): string {
    const origin = this.#graph.local(path, name);
    return origin === undefined ? name : this.#reference(origin);
  }

  #reference(origin: Origin): string {
    const known = this.#publicNames.get(keyOf(origin));
    if (known) return `${this.#import(known.entry)}.${known.name}`;
    if (!isAbsolute(origin.module)) return this.#import(origin.module) + (origin.name === '*' ? '' : `.${origin.name}`);
    const copied = this.#internals.get(keyOf(origin));
    if (copied) return copied.name;
    const taken = new Set([...this.#internals.values()].map(({ name }) => name));
    const internal = { name: `_${origin.name}`, source: '' };
    while (taken.has(internal.name)) internal.name += '_';
    this.#internals.set(keyOf(origin), internal);
    const { declarations } = this.#graph.file(origin.module);
    this.#pendingInternals += 1;
    // Users cannot name an internal class, and a structural copy would not be assignable to it.
    internal.source = declarations.some(({ name, node }) => name === origin.name && node.type === 'ClassDeclaration')
      ? `type ${internal.name}<_A = 0, _B = 0> = any;`
      : this.copy(origin, internal.name)
          .map((statement) => `declare ${statement}`)
          .join('\n');
    this.#pendingInternals -= 1;
    return internal.name;
  }

  #import(specifier: string): string {
    const alias = specifier.replace('@steppe/', '').replace(/\W/g, '_');
    this.#imports.set(specifier, alias);
    return alias;
  }
}

type Print = (node: SyntaxNode) => string;

function leftmost(name: unknown): Identifier | undefined {
  const node = name as (SyntaxNode & { left?: unknown; object?: unknown }) | null | undefined;
  if (!node) return undefined;
  return node.type === 'Identifier' ? (node as Identifier) : leftmost(node.left ?? node.object);
}

/** Also widens the literal types of constants, messages and help texts, whose values may change. */
function renamed(node: Declaration, source: string, name: string): string {
  const statement = source.replace(/^(?:declare )?(\w+) [\w$]+/, `$1 ${name}`);
  if (node.type !== 'VariableDeclaration') return statement;
  return statement
    .replace(/(: )(?:'[^'\n]* [^'\n]*'|"[^"\n]* [^"\n]*");$/gm, '$1string;')
    .replace(/\b(usage|value): ['"].*;$/gm, '$1: string;')
    .replace(/^(const \w+) = ["'`].*/, '$1: string;')
    .replace(/^(const \w+) = -?[\d.]+;$/, '$1: number;');
}

/** Drops `readonly` from members, which does not affect assignability, and joins short object types into a line. */
function compacted(statement: string): string {
  let result = statement
    .replace(/^( +)readonly /gm, '$1')
    .replace(/^ +/gm, (indent) => indent.slice(indent.length / 2));
  for (let before = ''; before !== result; ) {
    before = result;
    result = result.replace(/\{\n((?:[^{}]|\{ [^{}\n]* \})*)\}/g, (block: string, members: string) => {
      const line = `{ ${members.trim().replace(/\s+/g, ' ').replace(/;$/, '')} }`;
      return line.length <= 90 ? line : block;
    });
  }
  return result;
}
