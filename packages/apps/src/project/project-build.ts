import type { Environment } from '@steppe/runtime/internal';
import type { Package, Upload } from '#workstation';
import type { AppChoice } from '../choice/app-choice.js';
import type { Session } from '../events.js';
import type { ShippedHelper } from '../jobs/batch-jobs.js';
import type { Compiling, Placement } from '../native/fit-release.js';
import type { OwnNode } from '../native/own-node.js';
import type { AppSpec, Artifact, Runtime } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import type { Settings } from '../record/settings.js';
import type { Values } from '../record/stored-values.js';
import type { VolumePlan } from '../volumes/volume-names.js';
import type { AppCommands } from './app-commands.js';
import type { OtherCommit } from './commit.js';
import type { Framework } from './frameworks.js';
import type { PackagedApp } from './package-app.js';

/** The options of a build, besides the app and its settings. */
interface BuildChoices {
  /** The values to set. The app keeps its other values. */
  readonly values?: Values | undefined;
  /** Whether the stored values that are not in `values` are removed. */
  readonly replacesValues?: boolean | undefined;
  /** Whether the project's commit may be older than the deployed one. */
  readonly allowsOlder?: boolean | undefined;
  /** The file from which `values` were read. No release may include it. */
  readonly valuesFile?: string | undefined;
  /** The environment of the build scripts. */
  readonly environment: Environment;
  readonly skipsBuild?: boolean | undefined;
  /** Whether to replace a job that is not an app, or an app that has not recorded the target. */
  readonly force?: boolean | undefined;
  /** Whether the app keeps its recorded target if none is given. */
  readonly keepsTarget?: boolean;
  /** Whether the files are copied into the project, instead of uploaded. */
  readonly isStaged?: boolean;
  /** Whether no agent answers. */
  readonly isOffline?: boolean;
  /** Identifies the program that packs the files, so that it can cache the digests of dependencies. */
  readonly cacheKey?: string;
}

export type BuildRequest = AppChoice & BuildChoices & { readonly project: Package };

/** Where the tasks of a release get their files. */
export interface ShippedFiles {
  readonly sources: readonly string[];
  /** The hashed files of earlier releases. */
  readonly previous: readonly Artifact[];
  /** The artifact source of the app's own Node.js. */
  readonly nodeSource: string | undefined;
  readonly helper: ShippedHelper;
  readonly uploads: readonly Upload[];
}

/** A project that is ready to be planned. */
export interface ProjectBuild
  extends ShippedFiles,
    Pick<Runtime, 'scope' | 'isolation'>,
    Pick<AppSpec, 'domains' | 'entry' | 'target' | 'lineage' | 'givenNames'> {
  /** The state of the app that the build is based on. */
  readonly app: AppState;
  readonly project: Package;
  readonly framework: Framework | undefined;
  readonly commands: AppCommands;
  readonly packaged: PackagedApp;
  readonly settings: Settings;
  readonly volumes: VolumePlan;
  readonly node: OwnNode | undefined;
  readonly placement: Placement;
  /** The sources of the modules that a node has compiled. */
  readonly compiled: readonly string[];
  /** The modules that still have to be compiled, because no earlier release has them. */
  readonly compiling: Compiling | undefined;
  /** Warnings that the app may fail although it is healthy. The outcome repeats them. */
  readonly caveats: readonly string[];
  /**
   * The setting `node`. It is empty for the nodes' Node.js, and missing if the version follows `engines` and `.nvmrc`.
   */
  readonly nodeSetting: string | undefined;
  /** The wildcard address of the nodes. */
  readonly host: string;
  readonly commit: string;
  /** The deployed commit, unless the build's commit includes it. */
  readonly replaces: OtherCommit | undefined;
  readonly isStaged: boolean;
  /**
   * Returns all values of the release, if any were given. It is a function so that logging a build does not show them.
   */
  readonly values: (() => Values) | undefined;
  forgetDigests(): Promise<void>;
  /**
   * Reuses the built files for a later state of the app, without running any script.
   * @throws APP_CHANGED if that state needs a new build
   */
  adaptTo(session: Session, app: AppState): Promise<ProjectBuild>;
}
