import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The packages of each command in a checkout's READMEs that installs some of the tarballs. */
export function readInstallCommands(checkout: string): readonly string[] {
  const readmes = readdirSync(join(checkout, 'packages')).map((name) => join(checkout, 'packages', name, 'README.md'));
  const text = readmes.filter(existsSync).map((file) => readFileSync(file, 'utf8'));
  const lists = text.join('').matchAll(/npm install \.\/tarballs\/steppe-\{?([a-z,-]+?)\}?-0\.\*\.tgz/g);
  return [...new Set(Array.from(lists, ([, names = '']) => names))].toSorted();
}

/** The packages of Steppe that npm would look for in its registry, because a command does not name their tarballs. */
export function missingFrom(command: string, checkout: string): readonly string[] {
  const names = new Set(command.split(',').map((name) => `@steppe/${name}`));
  const required = command.split(',').flatMap((name) => {
    const manifest = JSON.parse(readFileSync(join(checkout, 'packages', name, 'package.json'), 'utf8')) as Readonly<
      Record<string, Readonly<Record<string, unknown>> | undefined>
    >;
    const peers = Object.keys(manifest['peerDependencies'] ?? {});
    return [
      ...Object.keys(manifest['dependencies'] ?? {}),
      ...peers.filter((peer) => manifest['peerDependenciesMeta']?.[peer] === undefined),
    ];
  });
  return [...new Set(required)].filter((name) => name.startsWith('@steppe/') && !names.has(name));
}
