import { isInsideMount } from '@steppe/domain/internal';
import { shellQuote } from '@steppe/runtime/internal';

interface Target {
  readonly target: string;
  readonly isVolume?: boolean;
  readonly isDevice?: boolean;
}

/** Where a nested volume gets its flags. It is relative to the task's root, and outside of it. */
export const STAGE = '/../stage';

/** The volumes whose mount points are in a directory that tasks can change, the outer ones first. */
export function nestedVolumes<T extends Target>(binds: readonly T[]): readonly T[] {
  const targets = binds.map(({ target }) => target);
  return binds
    .filter(
      ({ target, isVolume, isDevice }) => isVolume === true && isDevice !== true && isInsideMount(target, targets),
    )
    .toSorted((a, b) => a.target.length - b.target.length);
}

/**
 * Shell commands that move the mount at {@link STAGE} to a nested target. They run as root, while another task may replace
 * any part of that path with a symlink. So they enter one directory at a time, ask the kernel where they are, and mount on
 * the working directory.
 */
export function moveStageTo(target: string): string {
  const refuse = (problem: string): string =>
    `{ printf '%s\\n' ${shellQuote(`a volume cannot be mounted at ${target}: ${problem}`)} >&2; exit 1; }`;
  return `(
[ -d .${STAGE} ] || ${refuse('a file cannot be mounted below a directory of the task or inside another volume')}
path=$(env pwd -P)
stage=$path${STAGE}
for name in ${target.split('/').slice(1).map(shellQuote).join(' ')}; do
  path=$path/$name
  [ ! -L "./$name" ] || ${refuse('the path has a symlink')}
  [ -d "./$name" ] || mkdir "./$name" || [ -d "./$name" ] || ${refuse('its directory cannot be created')}
  cd -P "./$name"
  [ "$(env pwd -P)" = "$path" ] || ${refuse('the path has changed')}
done
mount -n -c --move "$stage" .
)`;
}
