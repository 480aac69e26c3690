import { UnexpectedResponse } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { json } from 'node:stream/consumers';
import type { CliIo } from '../shared/cli-io.js';
import { jsonField } from '../shared/json-field.js';
import type { Connection } from './connections.js';
import { copyKind, type KindReport } from './copy-kind.js';
import { countsLine, missingLines, orphanLines, section } from './import-report.js';
import type { NomadReader } from './nomad-reader.js';
import { SOURCE_KINDS } from './source-kinds.js';

interface RegionCopy {
  readonly nomad: NomadReader;
  readonly steppe: Connection;
  readonly overwrite: boolean;
  readonly io: CliIo;
}

const PROGRESS_MS = 2_000;
const PROBE_MS = 60_000;
const ALL = { namespace: '*' } as const;

/** Copies all objects and prints the report. @returns whether everything was copied */
export async function copyRegion({ io, ...peers }: RegionCopy): Promise<boolean> {
  const { nomad, steppe } = peers;
  const hasAcls = await checkNomad(nomad);
  await countHeldJobs(steppe);
  io.writeOut(`Importing from Nomad at ${nomad.address} into Steppe at ${steppe.address}\n\n`);
  const reports: KindReport[] = [];
  try {
    for (const source of SOURCE_KINDS.filter(({ needsAcls }) => hasAcls || needsAcls !== true)) {
      const report = await runUnlessInterrupted(
        io,
        copyKind(source, { ...peers, onProgress: progress(source.title, io) }),
      );
      io.writeOut(`${countsLine(report)}\n`);
      reports.push(report);
    }
  } catch (error) {
    throw new Error(`${errorMessage(error)}\nThe import is incomplete. Repeat the command to resume it.`, {
      cause: error,
    });
  }
  const missing = [...missingLines(reports), ...(await findUnsupportedObjects(nomad))];
  const held = await countHeldJobs(steppe);
  if (held > 0) {
    const count = held === 1 ? '1 job is' : `${held} jobs are`;
    io.writeOut(`\n${count} held. "steppe import status" lists held jobs, and "steppe import release" starts them.\n`);
  }
  io.writeOut(section('No longer in Nomad, and kept in Steppe:', orphanLines(reports)));
  io.writeOut(section('Not copied:', missing) || '\nEverything was copied.\n');
  if (!peers.overwrite && reports.some(({ counts }) => counts.conflict > 0)) {
    io.writeOut('\nWith -overwrite, Nomad’s objects replace those that differ, except for jobs that Steppe runs.\n');
  }
  return missing.length === 0;
}

/** @returns whether Nomad has ACLs */
async function checkNomad(nomad: NomadReader): Promise<boolean> {
  const access = await nomad.access();
  if (access === 'limited') {
    throw new Error(
      `The import needs a management token of Nomad at ${nomad.address}. Set NOMAD_TOKEN or -nomad-token.`,
    );
  }
  if ((await nomad.find((api, options) => api.get('/v1/operator/import/held', {}, options))) !== undefined) {
    throw new Error(`${nomad.address} is a Steppe agent. Set NOMAD_ADDR or -nomad-address to the address of Nomad.`);
  }
  return access === 'management';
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

/** A pending write needs no cleanup, because the next import completes it. */
function runUnlessInterrupted<T>(io: CliIo, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const stopListening = io.onInterrupt(() => reject(new Error('Interrupted.')));
    void work.then(resolve, reject).finally(stopListening);
  });
}

function progress(title: string, io: CliIo): (count: number) => void {
  let shownMs = performance.now();
  return (count) => {
    if (performance.now() - shownMs < PROGRESS_MS) return;
    shownMs = performance.now();
    io.writeError(`${title}: ${count} so far\n`);
  };
}

/** Objects that Steppe does not support. */
async function findUnsupportedObjects(nomad: NomadReader): Promise<readonly string[]> {
  const lines: string[] = [];
  const query = { ...ALL, type: 'csi' } as const;
  for await (const volume of nomad.each((api, page, options) =>
    api.page('/v1/volumes', { ...query, ...page }, options),
  )) {
    lines.push(`CSI volume ${volume.Namespace}/${volume.ID}: Steppe has no CSI support`);
  }
  for (const [noun, path] of [
    ['quota', '/v1/quotas'],
    ['Sentinel policy', '/v1/sentinel/policies'],
  ] as const) {
    // Only Nomad Enterprise has these routes.
    const found = await nomad.find(async (api, options) => {
      const response = await api.download(path, {}, options).catch((error: unknown) => {
        if (!(error instanceof UnexpectedResponse)) throw error;
      });
      return response === undefined ? [] : json(response.body);
    });
    for (const each of Array.isArray(found) ? found : []) {
      lines.push(`${noun} ${String(jsonField(each, 'Name'))}: Steppe lacks the features of Nomad Enterprise`);
    }
  }
  return lines;
}
