// Tells whether a job runs a helper with a known fault. The servers answer that in lists, so that no reader has to load
// every job.
import { APP_META, type MarkedJob } from './app-marks.js';

export const HELPER_DIRECTORY = 'local/helper';
/**
 * The current version of the helper. Version 1, from Steppe 0.4.0, exits on some requests. Versions 1 and 2 serve the
 * files of earlier releases without asking the app.
 */
export const HELPER_VERSION = 3;
const OLDEST_SAFE_FOR_SITES = 2;

type Strings = Readonly<Record<string, string>>;

interface Command {
  readonly module?: unknown;
  readonly args?: unknown;
}

const isSite = ({ module, args }: Command): boolean =>
  typeof module === 'string' && module.startsWith(`${HELPER_DIRECTORY}/`) && Array.isArray(args) && args[0] === 'site';

/** Whether the helper answers requests in a task, either for a site or for the hashed files of earlier releases. */
export const servesFiles = (command: Command, env: Strings): boolean => 'STEPPE_APP_ASSETS' in env || isSite(command);

/**
 * Whether a job needs the current helper. This includes jobs from `steppe deploy -output`. Version 2 is good enough for
 * a site, which has no login to bypass.
 */
export const runsFaultyHelper = (
  meta: MarkedJob['meta'],
  tasks: readonly { readonly config: Command; readonly env: Strings }[],
): boolean =>
  tasks.some(
    ({ config, env }) =>
      servesFiles(config, env) &&
      Number(meta[APP_META.helper] ?? 1) < (isSite(config) ? OLDEST_SAFE_FOR_SITES : HELPER_VERSION),
  );
