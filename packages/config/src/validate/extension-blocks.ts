import { goQuote, shorten } from '@steppe/values';
import { strictProblem } from '@steppe/values/internal';
import type { AgentConfig } from '../schema/agent-schema.js';
import { DRIVER_SETTINGS } from '../schema/driver-settings.js';

const NAME = /^[A-Za-z0-9][\w.-]{0,127}$/;
const MAX_TIMEOUT_MS = 3_600_000;

/** The key and the message of the first invalid `extension` block. */
export function extensionProblem({ extension }: AgentConfig): readonly [string, string] | undefined {
  for (const { name, module, timeoutMs, strict } of extension) {
    const block = `extension ${goQuote(shorten(name))}`;
    if (name === '') return ['extension', 'an extension block needs a name, as in: extension "policy" { ... }'];
    if (!NAME.test(name)) return ['extension', `${block}: a name has up to 128 letters, digits, "_", "-" and "."`];
    if (module === '') return ['extension.module', `${block}: module is missing`];
    if (timeoutMs > MAX_TIMEOUT_MS) return ['extension.timeout', `${block}: timeout must be at most 1h`];
    const problem = strictProblem(strict);
    if (problem !== undefined) return ['extension.strict', `${block}: ${problem}`];
  }
  return undefined;
}

/** Points those who expect Nomad's plugins to extensions. */
export function pluginWarnings({ plugin, pluginDir }: AgentConfig): readonly string[] {
  return pluginDir === '' && plugin.every(({ name }) => Object.hasOwn(DRIVER_SETTINGS, name))
    ? []
    : [
        'WARNING: Steppe runs no plugin programs. To add a driver or another feature, use an "extension" block; see docs/extending/extensions.md.',
      ];
}
