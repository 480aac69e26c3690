import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DeclarationFile } from './declaration-file.js';

/** Where a name is declared. `module` is the path of a `.d.ts` file, or the specifier of a library. */
export interface Origin {
  readonly module: string;
  /** `*` for the whole module. */
  readonly name: string;
  readonly isTypeOnly?: boolean;
}

/** Follows imports and re-exports through the declarations of a built checkout. */
export class DeclarationGraph {
  readonly #files = new Map<string, DeclarationFile>();
  readonly #entries: ReadonlyMap<string, string>;

  /** @param entries - paths of `.d.ts` files by package entry */
  constructor(entries: ReadonlyMap<string, string>) {
    this.#entries = entries;
  }

  file(path: string): DeclarationFile {
    const file = this.#files.get(path) ?? new DeclarationFile(readFileSync(path, 'utf8'));
    this.#files.set(path, file);
    return file;
  }

  /** Resolves a top-level name of a file; `undefined` for globals and type parameters. */
  local(path: string, name: string): Origin | undefined {
    const file = this.file(path);
    if (file.declarations.some((declaration) => declaration.name === name)) return { module: path, name };
    for (const item of file.items) {
      if (item.type !== 'ImportDeclaration') continue;
      const specifier = item.specifiers.find(({ local }) => local.value === name);
      if (specifier === undefined) continue;
      if (specifier.type === 'ImportSpecifier') {
        return this.imported(path, item.source.value, specifier.imported?.value ?? name);
      }
      return this.imported(path, item.source.value, specifier.type === 'ImportDefaultSpecifier' ? 'default' : '*');
    }
    return undefined;
  }

  imported(from: string, specifier: string, name: string): Origin | undefined {
    const path = specifier.startsWith('.')
      ? join(dirname(from), specifier.replace(/\.(c?)js$/, '.d.$1ts'))
      : this.#entries.get(specifier);
    if (path === undefined || name === '*') return { module: path ?? specifier, name };
    return this.exported(path, name);
  }

  exported(path: string, name: string): Origin | undefined {
    for (const item of this.file(path).items) {
      const included = item.type === 'ExportAllDeclaration' ? this.imported(path, item.source.value, name) : undefined;
      if (included !== undefined) return included;
      if (item.type !== 'ExportNamedDeclaration') continue;
      for (const specifier of item.specifiers) {
        if (specifier.type !== 'ExportSpecifier' || (specifier.exported ?? specifier.orig).value !== name) continue;
        const original = specifier.orig.value;
        const origin = item.source ? this.imported(path, item.source.value, original) : this.local(path, original);
        return origin && (item.typeOnly || specifier.isTypeOnly) ? { ...origin, isTypeOnly: true } : origin;
      }
    }
    return this.local(path, name);
  }
}
