import { compareBytes, parseGoInt } from '@steppe/values';
import { goFunction, type GoFunctions } from '../../values/go-function.js';
import { GoInteger, GoObject, type GoValue } from '../../values/go-value.js';

type Numbers = readonly [major: bigint, minor: bigint, patch: bigint];

interface Version {
  readonly numbers: Numbers;
  /** The prerelease, such as `beta.1`. */
  readonly pre: string;
}

const NUMBER = '\\d{1,18}';
const SUFFIX = '(?:-([\\da-zA-Z-]+(?:\\.[\\da-zA-Z-]+)*))?(?:\\+([\\da-zA-Z-]+(?:\\.[\\da-zA-Z-]+)*))?';
const VERSION = new RegExp(`^v?(${NUMBER})(?:\\.(${NUMBER}))?(?:\\.(${NUMBER}))?${SUFFIX}$`);

function parseVersion(text: string): Version & { readonly metadata: string } {
  const match = VERSION.exec(text);
  if (match === null) throw new Error('invalid semantic version');
  const [, major = '0', minor = '0', patch = '0', pre = '', metadata = ''] = match;
  return { numbers: [BigInt(major), BigInt(minor), BigInt(patch)], pre, metadata };
}

function compareNumbers(a: Numbers, b: Numbers): number {
  const at = a.findIndex((number, n) => number !== b[n]);
  return at === -1 ? 0 : (a[at] ?? 0n) < (b[at] ?? 0n) ? -1 : 1;
}

/** Numeric identifiers sort before alphanumeric ones, and a shorter prerelease before its extensions. */
function comparePre(a: string, b: string): number {
  if (a === b) return 0;
  if (a === '' || b === '') return a === '' ? 1 : -1;
  const [left, right] = [a.split('.'), b.split('.')];
  const at = left.findIndex((part, n) => part !== right[n]);
  const [x, y] = [left[at], right[at]];
  if (x === undefined || y === undefined) return left.length - right.length;
  const [i, j] = [parseGoInt(x), parseGoInt(y)];
  if (i !== undefined && j !== undefined) return i < j ? -1 : 1;
  return i === undefined && j === undefined ? compareBytes(x, y) : i === undefined ? 1 : -1;
}

const compareVersions = (a: Version, b: Version): number =>
  compareNumbers(a.numbers, b.numbers) || comparePre(a.pre, b.pre);

const SIGNS = '!=|>=|=>|<=|=<|~>|[=><~^]|';
const PART = '[\\dxX*]+';
const CONSTRAINT = new RegExp(`(${SIGNS})\\s*v?(${PART})(?:\\.(${PART}))?(?:\\.(${PART}))?${SUFFIX}`, 'y');

interface Constraint {
  readonly sign: string;
  /** The lowest version that it matches. */
  readonly from: Version;
  /** Number of components before the first wildcard. */
  readonly given: number;
}

/** Whether two versions have the same leading components. */
const isSame = (a: Version, b: Version, count: number): boolean =>
  a.numbers.slice(0, count).every((number, n) => number === b.numbers[n]);

function isMet({ sign, from, given }: Constraint, version: Version): boolean {
  const order = compareVersions(version, from);
  // `1.2` matches all versions that begin with it.
  const isNamed = given === 3 ? order === 0 : order >= 0 && isSame(version, from, given);
  const isAbove = compareNumbers(version.numbers, from.numbers) > 0 && !isSame(version, from, given);
  switch (sign) {
    case '':
    case '=':
      return isNamed;
    case '!=':
      return given === 3 ? order !== 0 : !isSame(version, from, given);
    case '>':
      return given === 3 ? order > 0 : isAbove;
    case '>=':
    case '=>':
      return order >= 0;
    case '<':
      return order < 0;
    case '<=':
    case '=<':
      return given === 3 ? order <= 0 : !isAbove;
    case '^': {
      const firstOfAll = from.numbers.findIndex((number) => number !== 0n);
      return order >= 0 && isSame(version, from, Math.min(given, firstOfAll === -1 ? 3 : firstOfAll + 1));
    }
    default:
      return order >= 0 && isSame(version, from, Math.min(given, 2));
  }
}

/** Parses constraints that must all be met, such as `>= 1.2, < 2`. */
function parseConstraints(text: string): readonly Constraint[] {
  // `1.2 - 2.3` is a range.
  const source = text.replace(/(?<![^\s,])([^\s,]+)\s+-\s+([^\s,]+)/g, '>=$1 <=$2').trim();
  const constraints: Constraint[] = [];
  CONSTRAINT.lastIndex = 0;
  while (CONSTRAINT.lastIndex < source.length) {
    const match = CONSTRAINT.exec(source);
    if (match === null) throw new Error(`improper constraint: ${text}`);
    const [, sign = '', ...rest] = match;
    const parts = rest.slice(0, 3);
    const missing = parts.findIndex((part) => part === undefined || /^[xX*]$/.test(part));
    const given = missing === -1 ? 3 : missing;
    const from = parseVersion([...parts.slice(0, given), '0', '0', '0'].slice(0, 3).join('.'));
    constraints.push({ sign, given, from: { ...from, pre: rest[3] ?? '' } });
    const gap = /\s*,?\s*/y;
    gap.lastIndex = CONSTRAINT.lastIndex;
    CONSTRAINT.lastIndex += gap.exec(source)?.[0].length ?? 0;
  }
  return constraints;
}

const fits = (version: Version, constraints: readonly Constraint[]): boolean =>
  // A prerelease matches only if a constraint has one.
  (version.pre === '' || constraints.some(({ from }) => from.pre !== '')) &&
  constraints.every((constraint) => isMet(constraint, version));

function versionObject(text: string): GoObject {
  const { numbers, pre, metadata } = parseVersion(text);
  const [major, minor, patch] = numbers;
  const shown = `${numbers.join('.')}${pre === '' ? '' : `-${pre}`}${metadata === '' ? '' : `+${metadata}`}`;
  const compare = (work: (order: number) => GoValue) =>
    goFunction(['interface {}'], (other) => {
      if (!(other instanceof GoObject) || other.text === undefined) throw new Error('expected a version');
      return work(compareVersions({ numbers, pre }, parseVersion(other.text)));
    });
  const uint64 = (value: bigint) => goFunction([], () => new GoInteger('uint64', value));
  const next = (...parts: Numbers) =>
    goFunction([], () => versionObject(`${text.startsWith('v') ? 'v' : ''}${parts.join('.')}`));
  return new GoObject(
    '*semver.Version',
    {},
    {
      text: shown,
      json: shown,
      methods: {
        Major: uint64(major),
        Minor: uint64(minor),
        Patch: uint64(patch),
        Prerelease: goFunction([], () => pre),
        Metadata: goFunction([], () => metadata),
        Original: goFunction([], () => text),
        String: goFunction([], () => shown),
        IncMajor: next(major + 1n, 0n, 0n),
        IncMinor: next(major, minor + 1n, 0n),
        IncPatch: next(major, minor, pre === '' ? patch + 1n : patch),
        Compare: compare((order) => BigInt(Math.sign(order))),
        Equal: compare((order) => order === 0),
        LessThan: compare((order) => order < 0),
        GreaterThan: compare((order) => order > 0),
      },
    },
  );
}

/** Sprig's functions for semantic versions. */
export const SPRIG_VERSIONS: GoFunctions = {
  semver: goFunction(['string'], versionObject),
  semverCompare: goFunction(['string', 'string'], (constraint, text) => {
    const version = parseVersion(text);
    return constraint
      .split('||')
      .map(parseConstraints)
      .some((all) => fits(version, all));
  }),
};
