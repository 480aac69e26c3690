import { checkOptions, invalidOptions } from '@steppe/agent-core/internal';

/** The name is restricted, because shell completion writes it into the user's shell profile. */
const NAME = /^\w[\w.-]*$/;

/** Checks the options of `runWorker`. @throws AGENT_OPTIONS_INVALID */
export function checkRunOptions(options: { readonly name?: unknown; readonly version?: unknown }): void {
  checkOptions('runWorker', options, ['name', 'version', 'modules']);
  const { name, version } = options;
  if (name !== undefined && !(typeof name === 'string' && NAME.test(name)))
    throw invalidOptions('the option name of runWorker must be the name of an executable, such as acme-worker');
  if (version !== undefined && typeof version !== 'string')
    throw invalidOptions('the option version of runWorker must be a string');
}
