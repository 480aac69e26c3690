// This module checks that the volumes on which an app would start are the ones that hold its data.
import { shellWord } from '@steppe/command-line';
import { appError } from '../errors.js';
import { parseStrings } from '../helper/json-strings.js';
import type { AppSpec } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { TERMS } from '../terms.js';
import { findVolumeFault, type VolumeFault } from './volume-fault.js';
import { keyOf, volumesNamed } from './volume-names.js';

interface VolumeProblem {
  readonly kind: 'missing' | 'unavailable' | 'replaced' | 'duplicate';
  /** A sentence that begins in lower case and has no full stop. */
  readonly cause: string;
  readonly remedy: string;
}

/**
 * Finds the problem of a volume. There is none if the volume is intact or new, or if the token may not list volumes.
 */
export function volumeProblem(app: AppState, source: string): VolumeProblem | undefined {
  if (app.volumes === undefined) return undefined;
  const fault = findVolumeFault({ ...app, volumes: app.volumes }, source);
  if (fault === undefined) return undefined;
  const restore = `\`steppe app volume restore -new-volumes ${shellWord(keyOf(source))} FILE\``;
  const fromBackup = `\`steppe backups restore -namespace=${app.namespace} ${app.name}\``;
  const { deployAnew } = TERMS[app.caller];
  const anew =
    app.spec !== undefined
      ? `To continue from the last backup, run ${fromBackup}; from a saved archive, \`steppe app stop\`, ${restore} and \`steppe app start\`. To start without the data, run ${deployAnew}.`
      : `To start without the data, run ${deployAnew}.`;
  const { kind, cause, volume } = fault;
  const remedies: Readonly<Record<VolumeFault['kind'], string>> = {
    missing: anew,
    duplicate: `If a move or a restore was interrupted, repeat it. Otherwise find them with \`steppe volume status -type=host -namespace=${app.namespace}\`, and delete the spare ones.`,
    'node-down': `Bring that node back if you can. ${anew}`,
    'not-offered': `\`steppe node status ${volume?.NodeID.slice(0, 8)}\` shows why. If a restore or a move is unfinished, repeat that command, or give it up with \`steppe backups restore -cancel -namespace=${app.namespace} ${app.name}\`. If the directory is missing, put it back. Only if that is lost for good, run \`steppe app stop\` and \`steppe volume delete -type=host -force -namespace=${app.namespace} ${volume?.ID}\`. ${anew}`,
    replaced: `To use that one with whatever it holds, run ${deployAnew}.`,
  };
  return { kind: kind === 'node-down' || kind === 'not-offered' ? 'unavailable' : kind, cause, remedy: remedies[kind] };
}

export const problemText = ({ cause, remedy }: VolumeProblem): string =>
  `${cause.charAt(0).toUpperCase()}${cause.slice(1)}. ${remedy}`;

/**
 * Checks the volumes before any change that starts tasks.
 * @throws APP_REFUSED
 */
export function requireVolumes(app: AppState, { runtime }: AppSpec): void {
  const problems = runtime.volumes.flatMap(({ source }) => volumeProblem(app, source) ?? []);
  if (problems.length > 0) throw appError('APP_REFUSED', problems.map(problemText).join('\n'));
}

/** Returns the path at which the app looks for the files of a volume. */
function pathInApp({ runtime: { volumes, env } }: AppSpec, source: string): string | undefined {
  const mount = volumes.find((each) => each.source === source)?.destination;
  const places = [...parseStrings(env['STEPPE_APP_LINKS'] ?? '{}'), ['~', env['HOME']]];
  return places.find(([, target]) => target === mount)?.[0] ?? mount;
}

/**
 * Checks how a planned release changes the app's volumes.
 * @returns warnings
 * @throws APP_REFUSED
 */
export function checkVolumeChanges(
  app: AppState,
  spec: AppSpec,
  { allowsNew }: { readonly allowsNew: boolean },
): readonly string[] {
  if (!allowsNew) requireVolumes(app, spec);
  const terms = TERMS[app.caller];
  const wanted = spec.runtime.volumes.map(({ source }) => source);
  const isAbsent = (source: string): boolean => app.volumes !== undefined && volumesNamed(app, source).length === 0;
  // A destroyed app has no specification, so the volumes that it has left behind count instead.
  const before = app.spec?.runtime.volumes.map(({ source }) => source) ?? app.volumes?.map(({ Name }) => Name) ?? [];
  const dropped = before.filter((source) => !wanted.includes(source));
  for (const added of allowsNew ? [] : wanted.filter(isAbsent)) {
    const old = dropped.find(
      (source) => app.spec !== undefined && pathInApp(app.spec, source) === pathInApp(spec, added),
    );
    if (old !== undefined)
      throw appError(
        'APP_REFUSED',
        `The app would get the empty volume "${keyOf(added)}" in place of "${keyOf(old)}". Data belongs to the name of a volume, so keep "${keyOf(old)}", whose path may change. To start without the data, run ${terms.deployAnew}.`,
      );
  }
  return [
    ...wanted
      .flatMap((source) => volumeProblem(app, source) ?? [])
      .map(({ kind, cause }) => {
        const isLost = kind === 'missing' || kind === 'unavailable';
        return `${cause}${isLost ? `. A deployment with ${terms.newVolumes} gets an empty one in its place` : ''}`;
      }),
    ...dropped
      .filter((source) => !isAbsent(source))
      .map(
        (source) =>
          `the app no longer mounts the volume ${source}. Its data stays until you delete it with \`steppe volume delete\``,
      ),
  ];
}
