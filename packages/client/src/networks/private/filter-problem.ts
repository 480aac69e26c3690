import { errorMessage } from '@steppe/values';
import type { RunProgram } from '../../host/run-program.js';
import { runNftScript } from '../nft-script.js';
import { definition, elementsOf } from './filter-table.js';

/** Explains why this agent cannot enforce private ports, or returns `undefined` if it can. It changes nothing. */
export async function filterProblem(run: RunProgram): Promise<string | undefined> {
  if (process.platform !== 'linux') return 'it does not run Linux';
  if (process.getuid?.() !== 0) return 'its agent does not run as root';
  const script = definition('steppe-trial', 'drop', elementsOf({ tcp: [], udp: [], admitted: [] }, []));
  const attempt = (program: string, trial: Promise<unknown>): Promise<string | undefined> =>
    trial.then(
      () => undefined,
      (error: NodeJS.ErrnoException) => {
        if (error.code === 'ENOENT') return `the program ${program} is not installed`;
        // A trial that was killed or could not be started says nothing about the machine.
        if (error.code !== undefined) throw error;
        return errorMessage(error).split('\n')[0];
      },
    );
  return (
    (await attempt('nft', run('nft', ['--version']))) ??
    (await attempt('sh', runNftScript(run, script, ['--check']))) ??
    attempt('ip', run('ip', ['-V']))
  );
}
