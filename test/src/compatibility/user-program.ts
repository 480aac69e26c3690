import type { Declaration, TsTypeParameterDeclaration } from '@swc/core';
import { DeclarationFile, type SyntaxNode } from './declaration-file.js';

export interface UserProgram {
  readonly source: string;
  /** For each line, what an error in it has broken, such as `@steppe/runtime Clock.now`. */
  readonly subjects: readonly string[];
}

/** The keys of all cases of a union. */
const KEYS = 'type Keys<T> = T extends unknown ? keyof T : never;';

/**
 * Turns the API report of a release into a program that depends on all of it. Each value, and each member of an object
 * of today's type, is assigned to its released type, as by code that uses it. Each released type, except a class, is
 * also assigned to today's, as by code that implements it or passes it in.
 */
export function userProgram(entry: string, report: string): UserProgram {
  const file = new DeclarationFile(report);
  const imports = file.items.filter(({ type }) => type === 'ImportDeclaration').map((item) => file.slice(item.span));
  const parts: Check[] = [['imports', [`import * as today from '${entry}';`, ...imports, KEYS].join('\n')]];
  for (const { name, node, isExported } of file.declarations) {
    parts.push([`${name} (declaration)`, `declare ${withStrictMethods(file, node)}`]);
    if (isExported)
      parts.push(...checksOf(file, name, node).map(([subject, code]): Check => [subject, `void (${code});`]));
  }
  return {
    source: parts.map(([, source]) => source).join('\n'),
    subjects: parts.flatMap(([subject, source]) => source.split('\n').map(() => `${entry} ${subject}`)),
  };
}

type Check = readonly [subject: string, source: string];

function checksOf(file: DeclarationFile, name: string, node: Declaration): readonly Check[] {
  if (node.type === 'VariableDeclaration' || node.type === 'FunctionDeclaration') {
    return [[`${name} (value)`, `(): typeof ${name} => today.${name}`]];
  }
  const { typeParams } = node as { typeParams?: TsTypeParameterDeclaration | null };
  const parameters = typeParams ? file.slice(typeParams.span) : '';
  const before = typeParams ? `${name}<${typeParams.parameters.map((each) => each.name.value).join(', ')}>` : name;
  const now = `today.${before}`;
  const assign = (from: string, to: string): string => `${parameters}(value: ${from}): ${to} => value`;
  const keys = (type: string): string => (typeParams ? `keyof (${type})` : `Keys<${type}>`);
  // Assignability alone misses the removal of an optional member.
  const hasAllKeys: Check = [`${name} (keys)`, assign(keys(before), keys(now))];
  if (node.type === 'TsTypeAliasDeclaration') {
    const implement: Check = [`${name} (implement)`, assign(before, now)];
    // A union may gain cases, as that of error codes does.
    if (node.typeAnnotation.type === 'TsUnionType') return [implement, hasAllKeys];
    return [[`${name} (use)`, assign(now, before)], implement, hasAllKeys];
  }
  // Members are checked one by one, so that an exception for one does not hide the others.
  const own = [...new Set(membersOf(node).flatMap(({ key }) => key?.value ?? []))];
  // `object &` turns off the check that types with only optional members must share one.
  const rest = (type: string): string => (own.length === 0 ? type : `object & Omit<${type}, '${own.join("' | '")}'>`);
  const isImplemented = node.type !== 'ClassDeclaration';
  return [
    ...own.flatMap((member): readonly Check[] => [
      [`${name}.${member}`, assign(`Pick<${now}, '${member}'>`, `Pick<${before}, '${member}'>`)],
      ...(isImplemented ? [[`${name}.${member}`, assign(before, `Pick<${now}, '${member}'>`)] as const] : []),
    ]),
    [`${name} (use)`, assign(now, rest(before))],
    [hasAllKeys[0], assign(keys(rest(before)), keys(rest(now)))],
    ...(isImplemented ? [[`${name} (implement)`, assign(before, rest(now))] as const] : []),
  ];
}

interface Member extends SyntaxNode {
  readonly key?: { readonly value?: string };
}

function membersOf(node: Declaration): readonly Member[] {
  if (node.type === 'ClassDeclaration') return node.body as Member[];
  return node.type === 'TsInterfaceDeclaration' ? (node.body.body as Member[]) : [];
}

/** The compiler compares the parameters of methods in both directions, but those of function properties strictly. */
function withStrictMethods(file: DeclarationFile, node: Declaration): string {
  const members = membersOf(node);
  let [source, position] = ['', node.span.start];
  for (const { type, key, span } of members) {
    const isOverloaded = members.filter((other) => other.key?.value === key?.value).length > 1;
    if (!['ClassMethod', 'TsMethodSignature'].includes(type) || isOverloaded) continue;
    if (/\bthis\b/.test(file.slice(span))) continue;
    source += file.slice({ start: position, end: span.start });
    source += file.slice(span).replace(/^(\w+\??)([(<][^]*)$/, '$1: { $2 };');
    position = span.end;
  }
  source += file.slice({ start: position, end: node.span.end });
  return source.replace(/^declare /, '').replace(/^class/, 'interface');
}
