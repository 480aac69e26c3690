import { findUndecodableTlsFiles, lacksClusterKey, NO_CLUSTER_KEY, staysAlone } from '@steppe/agent-core/internal';
import { createClient } from '@steppe/api/node';
import type { AgentConfig, LoadedConfig } from '@steppe/config';
import {
  askLocalVersion,
  isFromSetup,
  localConnection,
  roleOf,
  SYSTEM_DIRECTORY,
  type Installation,
} from '@steppe/operations/diagnosis/internal';
import { withDeadline } from '@steppe/runtime/internal';
import { layoutOf, tryVersion, type Layout, type SetupHost } from '@steppe/setup/internal';
import { dirname, resolve } from 'node:path';

/** The result of checking an agent's configuration and extensions with the new version. */
export interface AgentCheck {
  readonly subject: string;
  /** The configuration, or `undefined` if it cannot be loaded. */
  readonly loaded: LoadedConfig | undefined;
  readonly runningVersion: string | undefined;
  /** Whether the agent is a server that is federated with other regions. */
  readonly hasOtherRegions?: boolean;
  /** The reasons why the new version would not start. */
  readonly problems: readonly string[];
  /** Warnings about extensions whose names have a reserved prefix. */
  readonly warnings: readonly string[];
}

const ASK_TIMEOUT_MS = 10_000;

export async function checkAgent({ paths, loaded }: Installation, host: SetupHost): Promise<AgentCheck> {
  const subject = paths.join(', ');
  if ('missing' in loaded)
    return { subject, loaded: undefined, runningVersion: undefined, problems: [loaded.missing], warnings: [] };
  const { config } = loaded.value;
  const runningVersion = await withDeadline({ clock: host.clock, timeoutMs: ASK_TIMEOUT_MS }, (signal) =>
    askLocalVersion(paths, config, signal),
  );
  const regions = await withDeadline({ clock: host.clock, timeoutMs: ASK_TIMEOUT_MS }, async (signal) =>
    staysAlone(config)
      ? createClient({ ...localConnection(config), retries: 0 }, {}).get('/v1/regions', {}, { signal })
      : [],
  ).catch(() => []);
  const found = { subject, loaded: loaded.value, runningVersion, hasOtherRegions: regions.length > 1 };
  const problems = [...findUndecodableTlsFiles(config), ...(lacksClusterKey(config) ? [NO_CLUSTER_KEY] : [])];
  if (problems.length > 0) return { ...found, problems, warnings: [] };
  if (config.extension.length === 0) return { ...found, problems: [], warnings: [] };
  const candidate = { paths, dataDir: config.dataDir, layout: findLayout(paths, config, host) };
  const { problem, warnings } = await tryVersion(candidate, host);
  return { ...found, problems: problem === undefined ? [] : [problem], warnings };
}

function findLayout(
  [file = '', ...others]: readonly string[],
  config: AgentConfig,
  host: SetupHost,
): Layout | undefined {
  if (others.length > 0 || !isFromSetup(file)) return undefined;
  const directory = dirname(resolve(file));
  return layoutOf(roleOf(config), directory === SYSTEM_DIRECTORY ? undefined : directory, host);
}
