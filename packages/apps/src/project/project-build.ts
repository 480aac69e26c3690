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

/** What the caller of a build can choose, besides the app and its settings. */
interface BuildChoices {
  /** The app keeps its other values. */
  readonly values?: Values | undefined;
  /** Whether it has no others afterwards. */
  readonly replacesValues?: boolean | undefined;
  /** Whether the commit may be older than that of the app. */
  readonly allowsOlder?: boolean | undefined;
  /** The file of these values, which no release may include. */
  readonly valuesFile?: string | undefined;
  /** That of the build scripts. */
  readonly environment: Environment;
  readonly skipsBuild?: boolean | undefined;
  /** Whether to replace a job that is no app, or an app that has not recorded the target. */
  readonly force?: boolean | undefined;
  /** Whether the app keeps its recorded target if none is given. */
  readonly keepsTarget?: boolean;
  /** Whether the files are copied into the project, instead of uploaded. */
  readonly isStaged?: boolean;
  /** Whether no agent answers. */
  readonly isOffline?: boolean;
  /** Names the program that packs, so that it can keep the digests of dependencies. */
  readonly cacheKey?: string;
}

export type BuildRequest = AppChoice & BuildChoices & { readonly project: Package };

/** Where the tasks of a release get their files. */
export interface ShippedFiles {
  readonly sources: readonly string[];
  /** The hashed files of earlier releases. */
  readonly previous: readonly Artifact[];
  /** That of the app's own Node.js. */
  readonly nodeSource: string | undefined;
  readonly helper: ShippedHelper;
  readonly uploads: readonly Upload[];
}

/** A project that is ready to be planned. */
export interface ProjectBuild
  extends ShippedFiles,
    Pick<Runtime, 'scope' | 'isolation'>,
    Pick<AppSpec, 'domains' | 'entry' | 'target' | 'lineage' | 'givenNames'> {
  /** The state that it was built for. */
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
  /** What no earlier release has had compiled. */
  readonly compiling: Compiling | undefined;
  /** Warnings that the app may fail although it is healthy. The outcome repeats them. */
  readonly caveats: readonly string[];
  /** Empty for the Node.js of the nodes; missing if the version follows `engines` and `.nvmrc`. */
  readonly nodeSetting: string | undefined;
  /** The wildcard address of the nodes. */
  readonly host: string;
  readonly commit: string;
  /** The commit of the app, unless this one includes it. */
  readonly replaces: OtherCommit | undefined;
  readonly isStaged: boolean;
  /** All values of the release, if any were given. A function, so that no log of a build shows them. */
  readonly values: (() => Values) | undefined;
  forgetDigests(): Promise<void>;
  /** The same files for a later state of the app. It runs no script. @throws APP_CHANGED if that needs another build */
  adaptTo(session: Session, app: AppState): Promise<ProjectBuild>;
}
