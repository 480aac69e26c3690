import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { readNetrc, withDefaultFor } from '../http/netrc.js';
import type { CredentialHosts } from '../source/credential-hosts.js';
import { readGitConfig } from './run-git.js';

type Setting = readonly [key: string, value: string];

/** Variables that would bring back the agent's configuration, or offer credentials to every host. */
const DROPPED = /^(?:GIT_CONFIG.*|GIT_ALLOW_PROTOCOL|(?:GIT|SSH)_ASKPASS|GIT_SSL_(?:CERT|KEY)|NETRC)$/;
const CERTIFICATE_VARIABLES = { GIT_SSL_CERT: 'http.sslcert', GIT_SSL_KEY: 'http.sslkey' };
const FOR_EVERY_HOST =
  /^(?:credential\.(?:helper|username)|http\.(?:extraheader|sslcert|sslkey|cookiefile|emptyauth|delegation))$/;

/**
 * Creates an environment in which git has the agent's configuration, with each credential bound to hosts. git then
 * decides for each URL, including those of submodules.
 * @param directory - an existing directory for the files
 */
export async function createRestrictedEnvironment(
  url: URL,
  hosts: CredentialHosts,
  directory: string,
): Promise<NodeJS.ProcessEnv> {
  const origins = hosts.origins.filter((origin) => origin.startsWith('http'));
  const settings = (await readSettings(directory)).flatMap((setting) => bindToHosts(setting, origins));
  const { HOME: ownHome = homedir() } = process.env;
  const logins = hosts.mayLogIn(url) ? readNetrc(join(ownHome, '.netrc')) : '';
  const netrc = withDefaultFor(logins, hosts.has(url) ? url.hostname : undefined);
  const files = {
    '.gitconfig': [...settings, ...settings.flatMap(redirectGuards)].map(formatSetting).join(''),
    '.netrc': netrc,
  };
  // Only another home keeps curl from reading `.netrc`. Credential helpers still need the rest of it.
  const home = join(directory, 'home');
  mkdirSync(home);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text, { mode: 0o600 });
  for (const name of await readdir(ownHome).catch(() => [])) {
    if (!Object.hasOwn(files, name)) symlinkSync(join(ownHome, name), join(home, name));
  }
  return {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !DROPPED.test(name))),
    HOME: home,
    GIT_CONFIG_GLOBAL: join(home, '.gitconfig'),
    GIT_CONFIG_NOSYSTEM: '1',
    // Plain HTTP is forbidden, because a submodule or a redirect could otherwise send the login over it.
    ...(netrc !== '' &&
      !origins.some((origin) => origin.startsWith('http:')) && { GIT_ALLOW_PROTOCOL: 'https:ssh:git' }),
  };
}

async function readSettings(directory: string): Promise<readonly Setting[]> {
  const settings = (await readGitConfig(directory, '--list', '-z'))
    .split('\0')
    .slice(0, -1)
    .map((entry): Setting => {
      const [key = '', ...lines] = entry.split('\n');
      return [key, lines.length === 0 ? 'true' : lines.join('\n')];
    });
  for (const [name, key] of Object.entries(CERTIFICATE_VARIABLES)) {
    const value = process.env[name];
    if (value !== undefined) settings.push([key, value]);
  }
  return settings;
}

function bindToHosts([key, value]: Setting, origins: readonly string[]): readonly Setting[] {
  // The list already has the contents of included files, and git cannot bind `askPass` to a host.
  if (/^include(?:if)?\.|^core\.askpass$/.test(key)) return [];
  if (FOR_EVERY_HOST.test(key)) return origins.map((origin) => [key.replace('.', `.${origin}.`), value]);
  // Without a slash, `https://TOKEN@example.com` would also replace the beginning of `https://example.com.test`.
  const [, base] = /^url\.(https?:\/\/[^/]*)\.insteadof$/.exec(key) ?? [];
  return [base?.includes('@') === true ? [`url.${base}/.insteadof`, `${value}/`] : [key, value]];
}

/** git keeps the headers and the certificate of a URL when that redirects to another host. */
function redirectGuards([key]: Setting): readonly Setting[] {
  const [, scope] = /^(http\..+)\.(?:extraheader|sslcert)$/.exec(key) ?? [];
  return scope === undefined ? [] : [[`${scope}.followredirects`, 'false']];
}

function formatSetting([key, value]: Setting): string {
  const [section, ...rest] = key.split('.');
  const subsection = rest.length > 1 ? ` ${quote(rest.slice(0, -1).join('.'))}` : '';
  return `[${section}${subsection}]\n${rest.at(-1)} = ${quote(value)}\n`;
}

const quote = (text: string): string => `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`;
