import { parseSync, type Declaration, type ModuleItem, type Span } from '@swc/core';

export interface SyntaxNode {
  readonly type: string;
  readonly span: Span;
}

/** A parsed `.d.ts` file, without comments. */
export class DeclarationFile {
  readonly items: readonly ModuleItem[];
  readonly #source: string;
  readonly #offset: number;

  constructor(source: string) {
    // Spans count bytes, so the source must be ASCII.
    this.#source = source
      .replace(/^ *(?:\/\*[^]*?\*\/ ?|\/\/.*)\n?/gm, '')
      .replace(/[\u0080-\uffff]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
      .trim();
    const { body, span } = parseSync(this.#source, { syntax: 'typescript' });
    this.items = body;
    this.#offset = span.start;
  }

  slice({ start, end }: Pick<Span, 'start' | 'end'>): string {
    return this.#source.slice(start - this.#offset, end - this.#offset);
  }

  /** Top-level declarations. Overloads, and a type and a value, can share a name. */
  get declarations(): readonly { name: string; node: Declaration; isExported: boolean }[] {
    return this.items.flatMap((item) => {
      const isExported = item.type === 'ExportDeclaration';
      const node = (isExported ? item.declaration : item) as Declaration;
      const name = nameOf(node);
      return name === undefined ? [] : [{ name, node, isExported }];
    });
  }
}

function nameOf(node: Declaration): string | undefined {
  switch (node.type) {
    case 'ClassDeclaration':
    case 'FunctionDeclaration':
      return node.identifier.value;
    case 'TsInterfaceDeclaration':
    case 'TsTypeAliasDeclaration':
      return node.id.value;
    case 'VariableDeclaration':
      return (node.declarations[0]?.id as { value?: string } | undefined)?.value;
    default:
      return undefined;
  }
}
