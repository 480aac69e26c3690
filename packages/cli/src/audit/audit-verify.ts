import { verifyAuditLog } from '@steppe/agent-core/internal';
import { errorMessage } from '@steppe/values';
import { CLIENT_FLAGS, defineCommand, UsageError } from '../shared/command.js';

/** Not in Nomad: verifies the integrity of an audit log. */
export const auditVerify = defineCommand({
  flags: { 'no-color': CLIENT_FLAGS['no-color'] },
  takes: '<file>',
  help: 'Verifies that no record of an audit log was modified, removed or reordered.',
  run: async ({ args, io }) => {
    const [path] = args;
    if (path === undefined) throw new UsageError('This command takes one argument: <file>');
    const { records, hash, problem } = await verifyAuditLog(path).catch((error: unknown) => {
      throw new Error(`Error reading the audit log: ${errorMessage(error)}`, { cause: error });
    });
    if (problem !== undefined) {
      io.writeError(`${path}:${problem.line}: ${problem.reason}\nthe ${records} records before it are unchanged\n`);
      return 1;
    }
    io.writeOut(`${records} records, all unchanged\nLast hash: ${hash}\n`);
    return 0;
  },
});
