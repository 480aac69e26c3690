import type { SecretRequest } from '@steppe/extension';
import { wildcardMatcher } from '@steppe/values/internal';

const VARIABLE = /^[A-Za-z_]\w*$/;

/** The program runs as the agent's user, so a job must not choose what it loads, or whom it trusts. `*` is a wildcard. */
const RESERVED = [
  // The agent's own statements.
  'CPI_* NOMAD_* STEPPE_*',
  // The loader and the C library.
  'LD_* DYLD_* GLIBC_* MALLOC_* GCONV_* HOSTALIASES LOCALDOMAIN RES_OPTIONS RESOLV_* TZDIR',
  // Search paths and the homes of configuration files.
  '*PATH *HOME XDG_* TMPDIR TMP TEMP',
  // Shells, and the programs that tools start.
  'ENV BASH* SHELL* IFS PS4 PROMPT_COMMAND GLOBIGNORE ZDOTDIR *PAGER EDITOR VISUAL BROWSER LESS* *ASKPASS GIT_* SSH_*',
  // Language runtimes.
  'NODE_* NPM_* BUN_* DENO_* PYTHON* UV_* PERL* RUBY* GEM_* BUNDLE_* LUA_* PHP* JAVA_* _JAVA_* JDK_* DOTNET_* CORECLR_* COMPLUS_* GODEBUG',
  // Proxies and TLS.
  '*_PROXY SSL* OPENSSL_* CURL_* WGETRC *_CA_BUNDLE',
  // Files that can name commands for credentials.
  '*CONFIG *_CONFIG_FILE *_CONFIG_DIR *_CREDENTIALS_FILE GOOGLE_APPLICATION_CREDENTIALS',
];
const IS_RESERVED = new RegExp(`^(?:${RESERVED.join(' ').replaceAll(' ', '|').replaceAll('*', '.*')})$`);

/**
 * Why a request cannot be passed to a program, or `undefined` if it can. The message quotes no value.
 * @param allowlist - patterns of names
 */
export function requestProblem({ path, parameters }: SecretRequest, allowlist: readonly string[]): string | undefined {
  if (path.startsWith('-')) return 'the path must not begin with "-", which the program could take for an option';
  if ([path, ...Object.values(parameters)].some((text) => text.includes('\0'))) {
    return 'the path and the variables must not contain a null character';
  }
  const names = Object.keys(parameters);
  const invalid = names.find((name) => !VARIABLE.test(name));
  if (invalid !== undefined) return `${JSON.stringify(invalid)} is not the name of a variable`;
  // The only lower-case variables that tools read are those of proxies and of npm.
  const reserved = names.find((name) =>
    IS_RESERVED.test(/^[a-z_\d]+$/.test(name) && !/_proxy$|^npm_/.test(name) ? name : name.toUpperCase()),
  );
  if (reserved !== undefined) return `a job may not set the variable ${reserved} for a program`;
  const matchers = allowlist.map(wildcardMatcher);
  const unlisted = names.find((name) => !matchers.some((matches) => matches(name)));
  if (unlisted === undefined) return undefined;
  return `a job may not set the variable ${unlisted}: neither the program's fingerprint nor the client option "secret_programs.env.allowlist" lists it`;
}
