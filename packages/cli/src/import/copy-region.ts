import { UnexpectedResponse } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import type { Connection } from './connections.js';
import { copyObjects } from './copy-objects.js';
import { steppeDestination } from './destination.js';
import {
  countsLine,
  HELD_VOLUMES,
  orphanLines,
  section,
  SHARED_VOLUMES,
  skippedLines,
  tokenAdvice,
} from './import-report.js';
import type { NomadReader } from './nomad-reader.js';
import type { CsiFile } from './volume-files.js';

interface RegionCopy {
  readonly nomad: NomadReader;
  readonly steppe: Connection;
  readonly overwrite: boolean;
  readonly files: readonly CsiFile[];
  readonly io: CliIo;
}

const PROBE_MS = 60_000;
const ALL = { namespace: '*' } as const;

/** Copies all objects and prints the report. @returns whether everything was copied */
export async function copyRegion({ nomad, steppe, overwrite, files, io }: RegionCopy): Promise<boolean> {
  const access = await nomad.access();
  if (access === 'limited') throw new Error(tokenAdvice(nomad.address));
  await countHeldJobs(steppe);
  io.writeOut(`Importing from Nomad at ${nomad.address} into Steppe at ${steppe.address}\n\n`);
  const { reports, missing, heldVolumes } = await copyObjects({
    nomad,
    access,
    files,
    io,
    destination: steppeDestination(steppe, overwrite),
    onReport: (report) => io.writeOut(`${countsLine(report)}\n`),
  }).catch((error: unknown) => {
    throw new Error(`${errorMessage(error)}\nThe import is incomplete. Repeat the command to resume it.`, {
      cause: error,
    });
  });
  const held = await countHeldJobs(steppe);
  if (held > 0) {
    const count = held === 1 ? '1 job is' : `${held} jobs are`;
    io.writeOut(`\n${count} held. "steppe import status" lists held jobs, and "steppe import release" starts them.\n`);
  }
  io.writeOut(section(HELD_VOLUMES, heldVolumes));
  if (reports.some(({ source, counts }) => source.kind === 'csi-volumes' && Object.values(counts).some(Boolean)))
    io.writeOut(`\n${SHARED_VOLUMES}\n`);
  io.writeOut(section('Skipped:', skippedLines(reports)));
  io.writeOut(section('No longer in Nomad, and kept in Steppe:', orphanLines(reports)));
  io.writeOut(section('Not copied:', missing) || '\nEverything was copied.\n');
  if (!overwrite && reports.some(({ counts }) => counts.conflict > 0)) {
    io.writeOut('\nWith -overwrite, Nomad’s objects replace those that differ, except for jobs that Steppe runs.\n');
  }
  return missing.length === 0;
}

/** Also proves that the destination is Steppe, before it gets any secret. @returns their number */
async function countHeldJobs({ address, client }: Connection): Promise<number> {
  try {
    const held = await withDeadline({ clock: new SystemClock(), timeoutMs: PROBE_MS }, (signal) =>
      client.get('/v1/operator/import/held', ALL, { signal }),
    );
    return held.length;
  } catch (error) {
    const status = error instanceof UnexpectedResponse ? error.status : 0;
    const advice =
      status === 403
        ? 'Set STEPPE_TOKEN or -token to a management token of Steppe.'
        : `${status === 404 ? 'That is Nomad, or a Steppe without imports. ' : ''}STEPPE_ADDR or -address names the destination, and STEPPE_CACERT or -ca-cert its CA; NOMAD_ADDR names the source.`;
    throw new Error(`Error reading from Steppe at ${address}: ${errorMessage(error)}\n${advice}`, { cause: error });
  }
}
