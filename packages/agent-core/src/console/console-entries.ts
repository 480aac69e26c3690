import type { ConsoleEntry } from '@steppe/extension';
import { collectByKey } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { checkEntry } from './check-entry.js';

/** A validated entry of the navigation. */
export interface ServedEntry extends Pick<ConsoleEntry, 'name' | 'title' | 'requires'> {
  readonly group: string;
  /** The target of a link; empty for a page. */
  readonly url: string;
  /** The file name of a page's module below `/ui/`; empty for a link. */
  readonly module: string;
}

/** The links and pages that were contributed to the console. */
export class ConsoleEntries {
  readonly all: readonly ServedEntry[];
  readonly #modules = new Map<string, Uint8Array>();

  /** Reads the modules of the pages. @throws an `Error` that names an invalid or duplicate entry */
  constructor(entries: readonly ConsoleEntry[] = []) {
    for (const entry of entries) checkEntry(entry);
    const byName = collectByKey('ConsoleEntry', entries, ({ name }) => name);
    this.all = Array.from(byName.values(), (entry) => {
      const { name, title, group = 'Extensions', url = '', page, requires } = entry;
      const module = page === undefined ? '' : this.#serve(name, readSource(name, page));
      return { name, title, group, url, module, ...(requires === undefined ? {} : { requires }) };
    });
  }

  /** The source of a page, by its file name. */
  module(file: string): Uint8Array | undefined {
    return this.#modules.get(file);
  }

  /**
   * Browsers import modules without a token. The hash keeps the file from those who cannot list the entry, and is the same
   * on all servers behind a load balancer.
   */
  #serve(name: string, source: Uint8Array): string {
    const file = `${name}-${createHash('sha256').update(source).digest('hex').slice(0, 32)}.js`;
    this.#modules.set(file, source);
    return file;
  }
}

function readSource(name: string, page: NonNullable<ConsoleEntry['page']>): Uint8Array {
  if ('source' in page) return Buffer.from(page.source);
  try {
    const file = typeof page.file === 'string' && page.file.startsWith('file:') ? new URL(page.file) : page.file;
    if (typeof file === 'string' && !isAbsolute(file)) throw new Error(`${file} is not an absolute path`);
    if (typeof file !== 'string' && !(file instanceof URL)) throw new Error('"file" must be a path or a URL');
    return readFileSync(file);
  } catch (error) {
    throw new Error(`console entry "${name}": cannot read the page: ${errorMessage(error)}`, { cause: error });
  }
}
