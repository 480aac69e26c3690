import {
  duration,
  flag,
  integer,
  object,
  optional,
  text,
  textList,
  textMap,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';
import { always, among, named } from '../wire/written-form.js';
import { CHOICES } from './choices.js';

/** A file or directory that is downloaded before the task starts. */
export const ARTIFACT_WIRE = wireSchema('TaskArtifact', {
  source: named('source', text('GetterSource')),
  options: named('options', textMap('GetterOptions')),
  headers: named('headers', textMap('GetterHeaders')),
  /** `any`, `file` or `dir`. */
  mode: named('mode', among(CHOICES.artifactMode, text('GetterMode', 'any'))),
  insecure: named('insecure', flag('GetterInsecure')),
  destination: named('destination', text('RelativeDest')),
  chown: always(flag('Chown')),
});
export type Artifact = WireOf<typeof ARTIFACT_WIRE>;

export const CHANGE_SCRIPT_WIRE = wireSchema('ChangeScript', {
  command: text('Command'),
  args: textList('Args'),
  timeoutMs: duration('Timeout', 5_000),
  failOnError: flag('FailOnError'),
  runOnFirstRender: flag('RunOnFirstRender'),
});

/** A file that is rendered from a template, and again when its data changes. */
export const TEMPLATE_WIRE = wireSchema('Template', {
  source: named('source', text('SourcePath')),
  destination: named('destination', text('DestPath')),
  data: named('data', text('EmbeddedTmpl')),
  /** Effect on the task when the file changes: `restart`, `signal`, `script` or `noop`. */
  changeMode: among(CHOICES.templateChange, text('ChangeMode', 'restart')),
  changeSignal: text('ChangeSignal'),
  changeScript: object('ChangeScript', CHANGE_SCRIPT_WIRE),
  once: flag('Once'),
  splayMs: duration('Splay', 5_000),
  /** Octal. */
  perms: text('Perms', '0644'),
  uid: optional(integer('Uid')),
  gid: optional(integer('Gid')),
  leftDelimiter: named('left_delimiter', text('LeftDelim', '{{')),
  rightDelimiter: named('right_delimiter', text('RightDelim', '}}')),
  /** Whether the file contains environment variables for the task. */
  env: named('env', flag('Envvars')),
  /** No effect. */
  vaultGraceMs: duration('VaultGrace'),
  wait: object('Wait', wireSchema({ minMs: optional(duration('Min')), maxMs: optional(duration('Max')) })),
  errorOnMissingKey: named('error_on_missing_key', flag('ErrMissingKey')),
});
export type Template = WireOf<typeof TEMPLATE_WIRE>;
