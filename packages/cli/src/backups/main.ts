// The program that `steppe backups enable` uploads. Its argument is the name of its job. It exits with 2 after
// printing a failure.
import { runBackupsTask } from '@steppe/operations/backups/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';

const log = (text: string): void => void process.stdout.write(`${text}\n`);
const warn = (text: string): void => void process.stderr.write(`${oneLine(text)}\n`);

const stopping = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => stopping.abort(new Error('The run was interrupted.')));
void runBackupsTask({ job: process.argv[2], environment: process.env, log, warn, signal: stopping.signal })
  .catch((error: unknown) => log(oneLine(errorMessage(error))))
  .then((isGood) => process.stdout.write('', () => process.exit(isGood === true ? 0 : 2)));
