import type { Environment } from '@steppe/runtime/internal';
import { messagesTo } from '#workstation';
import type { Report } from '../events.js';
import type { Framework } from './frameworks.js';
import { isEmbedded } from './value-warnings.js';

/**
 * These variables would make this machine run other code, or send its requests elsewhere. No such list is complete, so
 * a build gets only the values that `buildEnv` allows.
 */
const TOOL_VARIABLES = [
  /^(?:PATH|HOME|SHELL|ENV|IFS|CDPATH|PS4|SHELLOPTS|COMSPEC|PATHEXT|TMPDIR|TE?MP|PORT|CC|CXX|PREFIX|ZDOTDIR)$/i,
  /^(?:TAR_OPTIONS|ZIPOPT|MAKEFILES|(?:MAKE|GNUMAKE|GO|RUST|C|CXX|CPP|LD)FLAGS|RUBYOPT|RUBYLIB|GCONV_PATH|WGETRC|CURL_HOME)$/i,
  /^(?:(?:JAVA_TOOL|_JAVA|JDK_JAVA)_OPTIONS|RSYNC_RSH|RSYNC_CONNECT_PROG|SSH_ASKPASS|RUSTC_WRAPPER)$/i,
  /^(?:NODE_(?!ENV$)|NPM_|PNPM_|YARN_|BUN_|COREPACK_|LD_|DYLD_|BASH|GIT_(?:CONFIG|SSH|EXEC|DIR|EXTERNAL|ASKPASS|PROXY)|XDG_|SSL_CERT|OPENSSL_|PYTHON|PERL|NAPI_|NOMAD_|STEPPE_)/i,
  /_(?:PROXY|BINARY|BINARY_PATH|LIBRARY|MIRROR)$/i,
];
/**
 * Frameworks expose values with these prefixes to browsers. `GATSBY_*` is left out, because Gatsby's own settings have
 * that prefix too.
 */
const PUBLIC = ['VITE_*', 'PUBLIC_*', 'NEXT_PUBLIC_*', 'NUXT_PUBLIC_*', 'EXPO_PUBLIC_*', 'REACT_APP_*', 'VUE_APP_*'];
const SETTING = '"buildEnv" under "steppe" in package.json';

/** The values that a build may get: a list of names and of prefixes that end in `*`, or only the public values. */
export type AllowedValues = readonly string[] | 'public';

export const controlsPrograms = (name: string): boolean => TOOL_VARIABLES.some((pattern) => pattern.test(name));

const matches = (pattern: string, name: string): boolean =>
  pattern === name || (pattern.endsWith('*') && name.startsWith(pattern.slice(0, -1)) && !controlsPrograms(name));

export const isPublic = (name: string): boolean => PUBLIC.some((pattern) => matches(pattern, name));

/** Returns the `buildEnv` patterns that match the public values among these names. */
export const publicPatternsOf = (names: readonly string[]): readonly string[] =>
  PUBLIC.filter((pattern) => names.some((name) => matches(pattern, name)));

/** Selects the values of a deployment that are passed to its build. */
export function chooseBuildValues(
  values: ReadonlyMap<string, string>,
  { allowed, framework }: { readonly allowed: AllowedValues; readonly framework: Framework | undefined },
  { environment, report }: { readonly environment: Environment; readonly report: Report },
): ReadonlyMap<string, string> {
  const list = allowed === 'public' ? PUBLIC : allowed;
  const isAllowed = (name: string): boolean => list.some((pattern) => matches(pattern, name));
  const differing = [...values.keys()].filter((name) => environment[name] !== values.get(name));
  const overriding = differing.filter((name) => isAllowed(name) && environment[name] !== undefined);
  const withheld = differing.filter((name) => !isAllowed(name));
  const embedded = withheld.filter((name) => isEmbedded(name, framework));
  if (overriding.length > 0)
    messagesTo(
      report,
      'warning',
    )(
      `the build gets the app's ${overriding.join(', ')} instead of the shell's. To choose what it may get, set ${SETTING}`,
    );
  if (allowed === 'public' && withheld.length > 0) {
    const used = publicPatternsOf([...values.keys()]);
    const message = `the build gets only public values, and not the app's ${withheld.toSorted().join(', ')}. List all that it needs in ${SETTING}; ${JSON.stringify(used)} keeps this choice`;
    report({ type: 'warning', message });
  } else if (embedded.length > 0) {
    const message = `the build does not get the app's ${embedded.join(', ')}. If pages need that, list it in ${SETTING}`;
    report({ type: 'warning', message });
  }
  const others = allowed === 'public' ? [] : withheld.filter((name) => !embedded.includes(name));
  if (others.length > 0)
    report({ type: 'detail', message: `The build does not get ${others.join(', ')}, unless ${SETTING} lists that` });
  return new Map([...values].filter(([name]) => isAllowed(name)));
}
