import type { AppRelease, JobInput } from '@steppe/api';
import type { ProjectBuild } from '../project/project-build.js';
import type { AppSpec, Strings } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import type { Items } from '../record/stored-values.js';

/** A change as a caller asks for it. */
export type ChangeOf<Built> =
  /** `newVolumes` allows empty volumes in place of those that the app has lost. */
  | { readonly kind: 'code'; readonly build: Built; readonly newVolumes?: boolean | undefined }
  | { readonly kind: 'values'; readonly set?: Readonly<Record<string, string>>; readonly unset?: readonly string[] }
  /**
   * `to` is a version of the job, or its tag. The default is the last release that was deployed and has not been
   * reverted. With `keepValues`, the app keeps its values and counts, and the default is the last such release with
   * other code. A revert that would change values is refused unless `keepValues` is true or false.
   */
  | { readonly kind: 'revert'; readonly to?: number | string | undefined; readonly keepValues?: boolean | undefined }
  | { readonly kind: 'scale'; readonly counts: Readonly<Record<string, number>> }
  | { readonly kind: 'restart' | 'start' | 'stop' };

export interface Plan {
  /** One line for each difference. The lines name values, but never show them. */
  readonly changes: readonly string[];
  readonly warnings: readonly string[];
}

export interface FullPlan extends Plan {
  /** The state of the app that the plan is based on. */
  readonly app: AppState;
  readonly action: Action;
  /** Tells the user what was chosen, or why there is nothing to do. */
  readonly remark?: string;
  /** The message with which a revert is refused if it would change values and the caller has not confirmed that. */
  readonly unconfirmedRevert?: string | undefined;
}

type Action =
  | ReleaseAction
  | { readonly type: 'initial-values'; readonly keys: Strings; readonly items: Items }
  /**
   * A new job version of the current release. Scaling in needs no free capacity, so that it works on a full cluster.
   */
  | { readonly type: 'version'; readonly job: JobInput; readonly needsRoom: boolean }
  | { readonly type: 'none' | 'start' | 'stop' };

export interface ReleaseAction {
  readonly type: 'release';
  readonly kind: AppRelease['Kind'];
  readonly spec: AppSpec;
  /** The service job. Without a build, it is a modified copy of an existing version, so edits by others are kept. */
  readonly job: JobInput;
  /** The values to store. */
  readonly items: Items;
  readonly build?: ProjectBuild;
  readonly allowsNewVolumes?: boolean;
  readonly revertOf?: number;
  /** Whether a revert keeps the current values instead of those of its target version. */
  readonly keepsValues?: boolean;
}
