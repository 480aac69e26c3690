import type { Package } from '#workstation';
import { readLine, readScript, type Step } from './start-script.js';

/** A script of `package.json`, or a line for the shell. */
export type BuildCommand = { readonly script: string } | { readonly line: string };

export const HEROKU_SCRIPT = 'heroku-postbuild';

/** The build that the project itself names. */
export function chooseBuild(
  { manifest: { scripts } }: Package,
  setting: string | false | undefined,
): BuildCommand | false | undefined {
  if (setting !== undefined) return setting !== false && { line: setting };
  const script = [HEROKU_SCRIPT, 'build'].find((name) => Boolean(scripts[name]));
  return script === undefined ? undefined : { script };
}

export function stepsOfBuild(project: Package, build: BuildCommand | false | undefined): readonly Step[] {
  if (build === undefined || build === false) return [];
  return 'line' in build ? readLine(project, build.line) : readScript(project, build.script);
}

/**
 * Names the scripts that look like the build, and have commands that do not run.
 * @param hasBuild - whether a script is the whole build, so that names like `build:css` are its parts or variants
 */
export function buildScriptWarnings(project: Package, steps: readonly Step[], hasBuild: boolean): readonly string[] {
  const running = new Set(steps.map(({ text }) => text));
  const isBuild = (name: string): boolean =>
    /^(?:build|heroku-(?:prebuild|postbuild|cleanup))$/.test(name) ||
    (!hasBuild && name.split(/[:_-]/).includes('build') && !/docker|image|watch|dev/.test(name));
  // A launcher or a compound command may call a script.
  const words = new Set(
    steps.flatMap(({ text, words: plain }) =>
      plain === undefined || /^(?:npm-run-all|run-[ps]) /.test(text) ? text.split(/[\s()]/) : [],
    ),
  );
  return Object.keys(project.manifest.scripts)
    .filter(
      (name) => isBuild(name) && !words.has(name) && readScript(project, name).some(({ text }) => !running.has(text)),
    )
    .map((name) => {
      const reason = name === 'build' ? `, because "${HEROKU_SCRIPT}" takes its place` : '';
      return `the script "${name}" is not run${reason}. To choose, set "build" under "steppe" in package.json to a command, such as "npm run ${name}", or to false`;
    });
}

/** It is no error, because a script can have the name of a program. */
export function buildSettingWarnings({ manifest: { scripts } }: Package, setting: string | false): readonly string[] {
  if (setting === false || !Object.hasOwn(scripts, setting) || scripts[setting] === setting) return [];
  return [`the setting "build" is a command. To run the script "${setting}", write "npm run ${setting}"`];
}
