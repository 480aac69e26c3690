// Reads the routes and commands from the generated reference, so that a new one is either timed or named as missing.
import { readFileSync } from 'node:fs';

export interface ReferenceCommand {
  /** Such as `job status`. */
  readonly name: string;
  /** The placeholders of its required arguments, such as `job`. */
  readonly required: readonly string[];
}

const readPage = (name: string): string =>
  readFileSync(new URL(`../../../docs/reference/${name}.md`, import.meta.url), 'utf8');

/** @returns each route as its first method and its path, such as `GET /v1/job/:id+` */
export const readRoutes = (): readonly string[] =>
  Array.from(
    readPage('permissions').matchAll(/^\| (any|[A-Z]+)[A-Z, ]* \| `(\/[^`]*)`/gm),
    ([, method = '', path = '']) => `${method === 'any' ? 'GET' : method} ${path}`,
  );

export const readCommands = (): readonly ReferenceCommand[] =>
  Array.from(readPage('commands').matchAll(/^### (.+)\n\n`steppe (.+)`$/gm), ([, name = '', usage = '']) => ({
    name,
    required: Array.from(usage.matchAll(/ <([^>]+)>/g), ([, placeholder = '']) => placeholder),
  }));
