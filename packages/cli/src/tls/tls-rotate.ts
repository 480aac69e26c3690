import { UnexpectedResponse } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { replaceFileSync } from '@steppe/runtime/internal';
import { connectionFile } from '@steppe/setup/internal';
import { errorMessage } from '@steppe/values';
import { dirname } from 'node:path';
import { CLIENT_FLAGS, connectionOf, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { listAgents, RotationDriver } from './rotation-driver.js';

const MAX_DAYS = 36_500;

const NEXT_STEPS = `
Next:
- Run \`steppe backup FILE\`. Earlier backups contain the old CA.
- Give the new CA to browsers, API clients, federated regions and other saved connections (\`steppe connection export\`).
  They keep working until the old CA expires, but until then they also trust whoever has its key.
- A leaked server token or CA key has exposed the whole state. In that case, also run
  \`steppe operator gossip keyring rotate NEW_KEY\` and \`steppe operator root keyring rotate -full\`,
  and replace the ACL tokens and the secrets in variables.`;

export const tlsCaRotate = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    days: { kind: 'int', usage: 'days for which the new CA is valid; default 3650' },
    force: { kind: 'bool', usage: 'go on even if agents or federated regions would be cut off' },
  },
  takes: '',
  help: 'Replaces the CA and all certificates of a running region, and ends its join tokens. After an interruption, it resumes.',
  run: async ({ flags, io }) => {
    const { days, force = false } = flags;
    if (days !== undefined && (days < 1 || days > MAX_DAYS))
      throw new UsageError(`-days must be from 1 to ${MAX_DAYS}`);
    const print = (line: string): void => io.writeOut(`${line}\n`);
    const { caCert, region } = connectionOf({ flags, io });
    const saved = connectionFile(io.environment);
    // Other files belong to the user or to an agent, and another region's CA does not certify the agent that is called.
    let isSaving = saved !== undefined && dirname(caCert) === dirname(saved) && !region;
    const saveCas = (bundle: string): void => {
      try {
        if (isSaving) replaceFileSync(caCert, bundle, { mode: 0o644 });
      } catch (error) {
        isSaving = false;
        io.writeError(`The saved connection was not updated: ${errorMessage(error)}\n`);
      }
    };
    const driver = new RotationDriver({
      force,
      days,
      print,
      saveCas,
      connect: () => createCommandClient({ flags, io }),
      clock: new SystemClock(),
    });
    const bundle = await driver.run().catch((error: unknown) => {
      const isRefusal = error instanceof UnexpectedResponse && error.code === 'CA_ROTATION_REFUSED';
      if (!driver.hasBegun) throw isRefusal ? new Error(`Error: ${error.body}`) : error;
      throw new Error(`${errorMessage(error)}\nThe rotation is not finished. Repeat the command to resume it.`, {
        cause: error,
      });
    });
    print('The region has a new CA. Earlier certificates and join tokens are refused.');
    print(isSaving ? `The saved connection has it in ${caCert}.` : `\n${bundle.trimEnd()}`);
    if (driver.skipped.size > 0)
      print(
        `\nRepeat \`steppe join\` with a new token on these agents, which were left out:\n${listAgents(driver.skipped)}`,
      );
    print(NEXT_STEPS);
    return 0;
  },
});
