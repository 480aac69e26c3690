// The program that `steppe notifications enable` uploads. With the argument `test`, it tries the receiver once.
import { createClient } from '@steppe/api/node';
import { connectionOptions } from '@steppe/api/node/internal';
import { createDelivery, DELIVERED, readSettings, runWatcher } from '@steppe/operations/alerts/internal';
import { SystemClock } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';

const { NOMAD_UNIX_ADDR: address, NOMAD_JOB_ID: job = '', NOMAD_ALLOC_ID: allocationId = '' } = process.env;
const [role, testOf = ''] = process.argv.slice(2);
const clock = new SystemClock();
const connection = connectionOptions({ address }, process.env);
const client = createClient(connection);
const print = (line: string): void => void process.stdout.write(`${oneLine(line)}\n`);
const log = (line: string): void => print(`${new Date(clock.now()).toISOString()} ${line}`);

async function main(): Promise<void> {
  const settings = await readSettings(client, job);
  if (settings === undefined) throw new Error('the settings are missing; run `steppe notifications enable`');
  if (role !== 'test') for (;;) await runWatcher({ connection, client, clock, allocationId, log }, settings);
  const { send, ping } = createDelivery(settings, clock);
  // The ping comes first, so that no message announces settings that are then refused.
  await ping?.();
  await send?.({ region: connection.region, began: [], ended: [], testOf });
  print(DELIVERED);
}

// A trial that finds a wrong address has done its work, and must not count as a failing job.
main()
  .catch((error: unknown) => print(errorMessage(error)))
  .finally(() => process.exit(role === 'test' ? 0 : 1));
