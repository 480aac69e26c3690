import { readFileSync } from 'node:fs';

let known: Readonly<Record<string, string>> | undefined;

/** The attribute `driver.node.libc`: `musl`, or `glibc` with its version. Other systems than Linux have none. */
export const libcAttribute = (): Readonly<Record<string, string>> => (known ??= readAttribute());

/** A diagnostic report has the version too, but waits for every busy thread. */
function readAttribute(): Readonly<Record<string, string>> {
  try {
    const paths = readFileSync('/proc/self/maps', 'latin1').split(/\s/);
    if (paths.some((path) => path.includes('/ld-musl-'))) return { 'driver.node.libc': 'musl' };
    const library = readFileSync(paths.find((path) => /\/libc(?:\.so\.6|-2\.\d+\.so)$/.test(path)) ?? '');
    const at = library.indexOf('release version 2.');
    const [version] = /2\.\d+/.exec(library.toString('latin1', at, at + 24)) ?? [];
    return version === undefined ? {} : { 'driver.node.libc': `glibc ${version}` };
  } catch {
    return {};
  }
}
