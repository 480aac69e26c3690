// The parts of its packages that the site uses, so that its types can be checked without installing them.
declare module 'vitepress' {
  export interface Token {
    readonly type: string;
    readonly info: string;
    readonly markup: string;
    readonly content: string;
    readonly children: readonly Token[] | null;
    attrGet(name: string): string | null;
    attrSet(name: string, value: string): void;
  }
  export interface MarkdownRenderer {
    readonly options: object;
    readonly utils: { escapeHtml(text: string): string };
    readonly renderer: {
      readonly rules: { fence: (tokens: readonly Token[], position: number, ...rest: readonly unknown[]) => string };
      render(tokens: readonly Token[], options: object, env: object): string;
    };
    disable(rules: readonly string[]): void;
    parse(text: string, env: object): readonly Token[];
  }
  export function createMarkdownRenderer(directory: string, options: object, base: string): Promise<MarkdownRenderer>;
  export function onContentUpdated(listener: () => void): void;
  export function disposeMdItInstance(): void;
}

declare module 'vitepress/theme-without-fonts';

declare module 'github-slugger' {
  export function slug(text: string): string;
}

declare module 'minisearch' {
  export interface Result {
    readonly id: string;
    readonly score: number;
  }
  export interface Index {
    search(query: string): readonly Result[];
  }
  const MiniSearch: { loadJSON(json: string, options: object): Index };
  export default MiniSearch;
}

declare module 'virtual:definitions' {
  const definitions: unknown;
  export default definitions;
}

declare module '*.css';
