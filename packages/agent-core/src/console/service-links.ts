import type { AgentConfig } from '@steppe/config';
import type { ConsoleEntry } from '@steppe/extension';
import type { Logger } from '@steppe/runtime';
import { urlProblem } from './check-entry.js';

const TITLES = [
  ['consul', 'Consul'],
  ['vault', 'Vault'],
] as const;

/** Links to the web interfaces of Consul and Vault. Nomad accepts any text as their URL, so a bad one is only logged. */
export function buildServiceLinks(ui: AgentConfig['ui'], logger: Logger): readonly ConsoleEntry[] {
  return TITLES.flatMap(([name, title]): readonly ConsoleEntry[] => {
    const url = ui[name].uiUrl;
    if (url === '') return [];
    const problem = urlProblem(url);
    // `/v1/agent/self` shows these URLs with the same permission.
    if (problem === undefined) return [{ name, title, group: 'Integrations', url, requires: 'AgentRead' }];
    logger.warn(`ignoring ui.${name}.ui_url`, { error: problem });
    return [];
  });
}
