import { readTextFile } from '@steppe/values/internal';
import { join } from 'node:path';
import type { Terms } from '../terms.js';
import type { Framework } from './frameworks.js';
import { isFile } from './node-command.js';

const LOOPBACK = /(?:^|[/@=,\s])(?:localhost|127\.0\.0\.1|\[?::1\]?)(?:$|[:/,;\s])/;
/** Frameworks and dotenv read these for a production build or start. */
const ENV_FILES = ['.env', '.env.local', '.env.production', '.env.production.local'];

/** Warnings about values that are probably not meant for production. They never quote one. */
export function valueWarnings(values: ReadonlyMap<string, string>): readonly string[] {
  const where = (test: (value: string, name: string) => boolean): string =>
    [...values].flatMap(([name, value]) => (test(value, name) ? name : [])).join(', ');
  const refersToOther = (value: string): boolean =>
    /\$[{(]/.test(value) || [...value.matchAll(/\$(\w+)/g)].some(([, name = '']) => values.has(name));
  const [local, expanded] = [where((value) => LOOPBACK.test(value)), where(refersToOther)];
  return [
    /^(?:dev|test|local)/.test(values.get('NODE_ENV') ?? '') &&
      'NODE_ENV is set for development, so the app may load packages that a release lacks. Remove it to get "production"',
    local !== '' && `localhost in ${local} means the node, and not this machine`,
    expanded !== '' && `the $ in ${expanded} is stored as it is written, although other tools would expand it`,
  ].filter((text) => text !== false);
}

/** Warnings about values that the app has on this machine, but not in the deployment. */
export function envFileWarnings(
  directory: string,
  values: ReadonlyMap<string, string>,
  framework: Framework | undefined,
  terms: Terms,
): readonly string[] {
  return ENV_FILES.filter((file) => isFile(join(directory, file))).flatMap((file) => {
    const lines = readTextFile(join(directory, file)).split('\n');
    const names = new Set(lines.flatMap((line) => /^(?:export )?([A-Za-z_]\w*) ?=/.exec(line.trim())?.[1] ?? []));
    const lacking = [...names].filter((name) => !values.has(name) && !/^(?:PORT|HOST|NODE_ENV)$/.test(name));
    const embedded = lacking.filter((name) => isEmbedded(name, framework));
    const others = lacking.filter((name) => !embedded.includes(name));
    return [
      embedded.length > 0 &&
        file !== '.env.production' &&
        `the build takes ${embedded.join(', ')} from ${file}, because the deployment has no such value`,
      others.length > 0 &&
        `the app will not have ${others.join(', ')} of ${file}, which is not shipped; ${terms.values} stores values`,
    ].filter((text) => text !== false);
  });
}

export const isEmbedded = (name: string, framework: Framework | undefined): boolean =>
  framework?.publicPrefix !== undefined && name.startsWith(framework.publicPrefix);
