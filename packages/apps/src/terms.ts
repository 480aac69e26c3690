// This module lets messages name a setting in the way that their reader can change it. A command has flags, and a
// program has options and `package.json`.
import type { PackageSettings } from './project/package-settings.js';

export type Caller = 'command' | 'program';

export interface Terms {
  /** Names one of the settings under `steppe` in `package.json`, optionally with a value. */
  readonly setting: (key: keyof PackageSettings, value?: string | boolean) => string;
  readonly name: string;
  readonly otherName: string;
  readonly namespace: string;
  readonly force: string;
  readonly values: string;
  readonly givenValues: string;
  readonly replacesValues: string;
  readonly keepValues: string;
  readonly revertValues: string;
  readonly allowOlder: string;
  readonly skipBuild: string;
  readonly newVolumes: string;
  /** Names a deployment that allows new volumes. */
  readonly deployAnew: string;
  readonly givenEntry: string;
  readonly staticPort: string;
  readonly start: string;
  /** `since` says when the app was read, and `again` says how to read it again. */
  readonly since: string;
  readonly again: string;
  readonly useOwnName: (name: string) => string;
  readonly useOwnNamespace: string;
  readonly separateOrAdopt: string;
}

function flagOf(key: string, value: string | boolean = true): string {
  const name = key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return value === true ? `-${name}` : `-${name}=${value === '' ? '""' : value}`;
}

const keyInManifest: Terms['setting'] = (key, value) =>
  `"${key}"${value === undefined ? '' : `: ${JSON.stringify(value)}`} under "steppe" in package.json`;

export const TERMS: Readonly<Record<Caller, Terms>> = {
  command: {
    setting: flagOf,
    name: '-name',
    otherName: 'another -name',
    namespace: '-namespace',
    force: '-force',
    values: '-env-file',
    givenValues: 'the file',
    replacesValues: '-replace-values',
    keepValues: '-keep-values',
    revertValues: '-yes',
    allowOlder: '-allow-older',
    skipBuild: '-skip-build',
    newVolumes: '-new-volumes',
    deployAnew: '`steppe deploy -new-volumes`',
    givenEntry: '-entry, which lasts until -entry= resets it,',
    staticPort: '`steppe deploy -port`',
    start: '`steppe app start`',
    since: 'since this command started',
    again: 'run it again',
    useOwnName: () => 'leave out -name',
    useOwnNamespace: 'leave out -namespace',
    separateOrAdopt: 'Leave out -name or -target. If it does belong there, deploy it once with both and -force.',
  },
  program: {
    setting: keyInManifest,
    name: 'readApp',
    otherName: 'another name for readApp',
    namespace: 'the option "namespace" of the client',
    force: 'the option "force"',
    values: 'the option "values"',
    givenValues: 'the option "values"',
    replacesValues: 'the option "replaceValues"',
    keepValues: '"keepValues": true',
    revertValues: '"keepValues": false',
    allowOlder: 'the option "allowOlder"',
    skipBuild: 'the option "skipBuild"',
    newVolumes: '"newVolumes"',
    deployAnew: 'a change of code with "newVolumes"',
    givenEntry: `${keyInManifest('entry')}, which lasts until an empty one resets it,`,
    staticPort: keyInManifest('port'),
    start: 'A change of the kind "start"',
    since: 'since it was read',
    again: 'call readApp again',
    useOwnName: (name) => `pass "${name}" to readApp`,
    useOwnNamespace: 'give the client another namespace',
    separateOrAdopt:
      'Pass another name to readApp, or leave out the option "target". If it does belong there, deploy it once with the option "force".',
  },
};
