import { checkOptions, invalidOptions } from '@steppe/agent-core/internal';
import type { AgentConfig } from '@steppe/config';
import { errorMessage } from '@steppe/domain';
import type { Extension, LoadedExtension } from '@steppe/extension';

/** The default export of an extension, alone or with what its `extension` block would say. */
export type TestExtension =
  | Extension
  | { readonly extension: Extension; readonly name?: string; readonly config?: Readonly<Record<string, unknown>> };

/** Calls the extensions in order. They have no file, which only threads and the command line would need. */
export async function setUpExtensions(
  extensions: readonly TestExtension[],
  { server, client }: AgentConfig,
): Promise<readonly LoadedExtension[]> {
  const roles = { server: server.enabled, client: client.enabled };
  const loaded: LoadedExtension[] = [];
  for (const [at, item] of extensions.entries()) {
    const entry = typeof item === 'function' ? { extension: item } : item;
    checkOptions(`extensions[${at}]`, entry, ['extension', 'name', 'config']);
    const { extension, name = `test-${at}`, config = {} } = entry;
    if (typeof extension !== 'function')
      throw invalidOptions(`extensions[${at}] needs the default export of an extension`);
    try {
      const modules = [await extension({ name, config, runsIn: 'agent', roles })].flat();
      loaded.push({ name, module: '', config, modules });
    } catch (cause) {
      throw new Error(`extension "${name}": ${errorMessage(cause)}`, { cause });
    }
  }
  return loaded;
}
