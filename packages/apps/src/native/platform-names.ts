// Packages for one platform are named after it, such as `@img/sharp-linuxmusl-arm64`. Their names spare most downloads.
import { attributeName, libcFamily, type NodeSystem } from './node-systems.js';

const KERNEL =
  /^(?:linux|darwin|macos|mac|osx|win32|win|windows|android|(?:free|net|open)bsd|sunos|aix|openharmony|wasi|wasm|wasm32)$/;
const CPU = /^(?:amd64|arm|armv[67]l?|arm64|386|x86|ppc64le|s390x|riscv64|loong64|mips64(?:el|le))$/;
const LIBC = /^(?:musl|gnu|glibc|msvc)(?:eabihf)?$/;
const SYNONYMS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    aarch64: 'arm64',
    64: 'amd64',
    32: '386',
    armv7: 'arm',
    macos: 'darwin',
    mac: 'darwin',
    osx: 'darwin',
  }),
);

const wordsOf = (name: string): readonly string[] =>
  name
    .replace('linuxmusl', 'linux-musl')
    .replace('x86_64', 'x64')
    .split(/[/_.-]/)
    .map((word) => SYNONYMS.get(word) ?? attributeName(word));

export const namesPlatform = (name: string): boolean => wordsOf(name).some((word) => KERNEL.test(word));

/** What the packages of one library for several platforms have in common. */
export const familyOf = (name: string): string =>
  wordsOf(name)
    .filter((word) => ![KERNEL, CPU, LIBC].some((kind) => kind.test(word)))
    .join('-');

/** Leaves out the packages whose names show that they are for other systems. */
export function namesFor(names: readonly string[], { platform, libc }: NodeSystem): readonly string[] {
  const [kernel = '', cpu = ''] = platform.split('/');
  const allows = (name: string, kind: RegExp, own: string): boolean =>
    wordsOf(name).includes(own) || !wordsOf(name).some((word) => kind.test(word));
  const left = names.filter((name) => name !== 'fsevents' && allows(name, KERNEL, kernel) && allows(name, CPU, cpu));
  // A library may have only one build for Linux, which is linked statically.
  const isRight = (name: string): boolean => name.includes('musl') === (libcFamily(libc) === 'musl');
  return left.filter(
    (name) => isRight(name) || !left.some((each) => familyOf(each) === familyOf(name) && isRight(each)),
  );
}
