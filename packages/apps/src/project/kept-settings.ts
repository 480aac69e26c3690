// A deployment keeps the settings and values that it does not set. This module checks them, because a less privileged
// token may have chosen them.
import { specOfJob } from '../earlier/spec-of-job.js';
import type { AppSpec } from '../record/app-spec.js';
import { releaseAt, type AppState } from '../record/app-state.js';
import { specOf } from '../record/release-spec.js';
import type { Trust } from '../record/trusted-releases.js';
import { controlsPrograms } from './build-values.js';
import type { BuildRequest } from './project-build.js';

interface Kept {
  /**
   * The current specification, without any tags or port that neither the job nor a trusted release has. The servers
   * have not checked those.
   */
  readonly spec: AppSpec | undefined;
  /** Warnings about kept settings that no trusted release has. */
  readonly warnings: readonly string[];
}

export function keptSettings({ job, spec, record, versions }: AppState, trusts: Trust, request: BuildRequest): Kept {
  if (job === undefined || spec === undefined || trusts(releaseAt(record, job.Version))) return { spec, warnings: [] };
  const own = versions.filter(({ Version }) => trusts(releaseAt(record, Version))).map((each) => specOf(record, each));
  const checked = [specOfJob(job), ...own].map(({ settings }) => settings);
  const tags = spec.settings.tags.filter((tag) => checked.some((each) => each.tags.includes(tag)));
  const port = checked.some((each) => each.port === spec.settings.port) ? spec.settings.port : 0;
  const kept = { ...spec, settings: { ...spec.settings, tags, port } };
  const known = new Set(own.flatMap((each) => [...describe(each, request).keys()]));
  const foreign = [...describe(kept, request)].flatMap(([key, text]) => (known.has(key) ? [] : text));
  const warning = `the app keeps ${foreign.join(', ')}, which another token may have chosen. A flag or package.json overrides a setting, and \`steppe app env unset\` removes a value`;
  return { spec: kept, warnings: foreign.length === 0 ? [] : [warning] };
}

/**
 * Describes the kept settings that decide which code runs and who can reach it. The map's keys identify each setting
 * together with its value.
 */
function describe(
  { settings, entry, runtime }: AppSpec,
  { settings: chosen, values, replacesValues }: BuildRequest,
): ReadonlyMap<string, string> {
  const texts = [
    ...(chosen.tags === undefined ? settings.tags.map((tag) => `the tag "${tag}"`) : []),
    ...(chosen.port === undefined && settings.port !== 0 ? [`the port ${settings.port}`] : []),
    ...((chosen.entry ?? chosen.web) === undefined && entry !== undefined ? [`the entry point ${entry}`] : []),
  ];
  const stored = Object.entries(replacesValues === true ? {} : runtime.storedKeys).filter(
    ([name]) => controlsPrograms(name) && values?.has(name) !== true,
  );
  return new Map([
    ...texts.map((text) => [text, text] as const),
    ...stored.map(([name, key]) => [key, `the value ${name}`] as const),
  ]);
}
