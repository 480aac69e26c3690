import type { FlagTable, FlagValues } from '@steppe/values';
import { defineCommand, UsageError } from '../shared/command.js';
import { OUTPUT_FLAGS } from '../shared/output-formats.js';
import { NOMAD_FLAGS, nomadConnection, STEPPE_FLAGS, steppeConnection } from './connections.js';
import { copyRegion } from './copy-region.js';
import { NomadReader } from './nomad-reader.js';
import { readCsiFiles } from './volume-files.js';

const COPY_FLAGS = {
  ...STEPPE_FLAGS,
  overwrite: { kind: 'bool', usage: 'replace objects that differ on Steppe, except for jobs that it runs' },
} as const satisfies FlagTable;

const FLAGS = {
  ...COPY_FLAGS,
  ...NOMAD_FLAGS,
  'volume-file': {
    kind: 'strings',
    value: 'file',
    usage:
      'file of a CSI volume, or a directory of them, for the secrets and mount flags that Nomad hides; may be repeated',
  },
  check: { kind: 'bool', usage: 'only report what would not be copied or run; needs no Steppe cluster' },
  ...OUTPUT_FLAGS,
} as const satisfies FlagTable;

type Flags = FlagValues<typeof FLAGS>;

/** The exit code if the command worked, but found something to attend to. */
const FINDINGS = 2;

export const importNomad = defineCommand({
  flags: FLAGS,
  takes: '',
  hasOwnAdvice: true,
  help: 'Copies the objects of a Nomad region, and holds its jobs until "import release". Repeat it to resume, or to copy what has changed. The NOMAD_… variables name the source, and the STEPPE_… variables the destination. Exits with 2 if something was not copied, or with -check, if something would not be copied or run.',
  run: async ({ flags, io }) => {
    rejectIdleFlags(flags);
    const files = await readCsiFiles(flags['volume-file'] ?? [], io);
    const nomad = new NomadReader(nomadConnection(flags, io));
    if (flags.check === true) {
      // Only the check needs the code of the servers.
      const { checkRegion } = await import('./check-region.js');
      return (await checkRegion(nomad, files, flags, io)) ? 0 : FINDINGS;
    }
    const steppe = await steppeConnection(flags, io);
    return (await copyRegion({ nomad, steppe, overwrite: flags.overwrite === true, files, io })) ? 0 : FINDINGS;
  },
});

/** @throws UsageError for a flag that would have no effect */
function rejectIdleFlags(flags: Flags): void {
  const firstOf = (table: FlagTable): string | undefined =>
    Object.entries(flags).find(
      ([name, value]) => Object.hasOwn(table, name) && !name.endsWith('-color') && value !== false,
    )?.[0];
  const idle = firstOf(flags.check === true ? COPY_FLAGS : OUTPUT_FLAGS);
  if (idle === undefined) return;
  if (flags.check !== true) throw new UsageError(`-${idle} needs -check`);
  throw new UsageError(
    `-${idle} is about Steppe, but -check reads only Nomad: use the -nomad-… flags or the NOMAD_… variables`,
  );
}
