import { checkOptions, invalidOptions } from '@steppe/agent-core/internal';
import type { AgentConfig } from '@steppe/config';
import type { Extension, LoadedExtension } from '@steppe/extension';
import { errorMessage } from '@steppe/values';
import { lineLogger } from './line-logger.js';

/** The default export of an extension, alone or with what its `extension` block would say. */
export type TestExtension =
  | Extension
  | { readonly extension: Extension; readonly name?: string; readonly config?: Readonly<Record<string, unknown>> };

/** Calls the extensions in order. They have no file, which only threads and the command line would need. */
export async function setUpExtensions(
  extensions: readonly TestExtension[],
  { server, client }: AgentConfig,
  writeLog: (line: string) => void,
): Promise<readonly LoadedExtension[]> {
  const roles = { server: server.enabled, client: client.enabled };
  const loaded: LoadedExtension[] = [];
  for (const [at, item] of extensions.entries()) {
    const entry = typeof item === 'function' ? { extension: item } : item;
    checkOptions(`extensions[${at}]`, entry, ['extension', 'name', 'config']);
    const { extension, name = `test-${at}`, config = {} } = entry;
    if (typeof extension !== 'function')
      throw invalidOptions(`extensions[${at}] needs the default export of an extension`);
    const loading = new AbortController();
    const logger = lineLogger(`extension.${name}`, writeLog);
    const context = { name, config, runsIn: 'agent', roles, logger, signal: loading.signal } as const;
    try {
      const modules = [await extension(context)].flat();
      loaded.push({ name, module: '', config, modules });
    } catch (cause) {
      loading.abort(cause);
      throw new Error(`extension "${name}": ${errorMessage(cause)}`, { cause });
    }
  }
  return loaded;
}
