import type { Environment } from '@steppe/runtime/internal';
import { messagesTo, type Report } from '../events.js';
import type { Framework } from './frameworks.js';
import { isEmbedded } from './value-warnings.js';

/** These would make this machine run other code, or send its requests elsewhere. No such list is complete, hence `buildEnv`. */
const OF_THE_MACHINE = [
  /^(?:PATH|HOME|SHELL|ENV|IFS|CDPATH|PS4|SHELLOPTS|COMSPEC|PATHEXT|TMPDIR|TE?MP|PORT|CC|CXX|PREFIX|ZDOTDIR)$/i,
  /^(?:TAR_OPTIONS|ZIPOPT|MAKEFILES|(?:MAKE|GNUMAKE|GO|RUST|C|CXX|CPP|LD)FLAGS|RUBYOPT|RUBYLIB|GCONV_PATH|WGETRC|CURL_HOME)$/i,
  /^(?:(?:JAVA_TOOL|_JAVA|JDK_JAVA)_OPTIONS|RSYNC_RSH|RSYNC_CONNECT_PROG|SSH_ASKPASS|RUSTC_WRAPPER)$/i,
  /^(?:NODE_(?!ENV$)|NPM_|PNPM_|YARN_|BUN_|COREPACK_|LD_|DYLD_|BASH|GIT_(?:CONFIG|SSH|EXEC|DIR|EXTERNAL|ASKPASS|PROXY)|XDG_|SSL_CERT|OPENSSL_|PYTHON|PERL|NAPI_|NOMAD_|STEPPE_)/i,
  /_(?:PROXY|BINARY|BINARY_PATH|LIBRARY|MIRROR)$/i,
];
const SETTING = '"buildEnv" under "steppe" in package.json';

/** The values of a deployment that its build gets. @param allowed - names, and beginnings of names followed by `*` */
export function chooseBuildValues(
  values: ReadonlyMap<string, string>,
  { allowed, framework }: { readonly allowed: readonly string[]; readonly framework: Framework | undefined },
  { environment, report }: { readonly environment: Environment; readonly report: Report },
): ReadonlyMap<string, string> {
  const isAllowed = (name: string): boolean =>
    allowed.includes(name) ||
    (allowed.some((each) => each.endsWith('*') && name.startsWith(each.slice(0, -1))) &&
      !OF_THE_MACHINE.some((pattern) => pattern.test(name)));
  const differing = [...values.keys()].filter((name) => environment[name] !== values.get(name));
  const overriding = differing.filter((name) => isAllowed(name) && environment[name] !== undefined);
  const withheld = differing.filter((name) => !isAllowed(name) && isEmbedded(name, framework));
  if (overriding.length > 0)
    messagesTo(
      report,
      'warning',
    )(
      `the build gets the app's ${overriding.join(', ')} instead of the shell's. To choose what it may get, set ${SETTING}`,
    );
  if (withheld.length > 0)
    messagesTo(
      report,
      'warning',
    )(`the build does not get the app's ${withheld.join(', ')}. If pages need that, list it in ${SETTING}`);
  return new Map([...values].filter(([name]) => isAllowed(name)));
}
