import { shellQuote } from '@steppe/runtime/internal';
import { isAtOrBelow, type Bind } from './system-view.js';

/**
 * Shell commands that add the missing mount points of volumes to a read-only directory of the node, with an overlay. They
 * must run before anything else is mounted below that directory. The node's layer is on top, so its permissions stay.
 */
export function addMountPoints({ target: directory }: Bind, volumes: readonly Bind[]): readonly string[] {
  const below = volumes.filter(({ target }) => target !== directory && isAtOrBelow(directory, target));
  if (below.length === 0) return [];
  const [shown, added] = [`.${directory}`, `../points${directory}`];
  return [
    ...below.map(({ source, target }) => {
      const point = shellQuote(`../points${target}`);
      return `[ -e ${shellQuote(`.${target}`)} ] || if [ -d ${shellQuote(source)} ]; then mkdir -p ${point}; else install -D -m 0644 /dev/null ${point}; fi`;
    }),
    `[ ! -d ${shellQuote(added)} ] || mount -t overlay -o ${shellQuote(`ro,nodev,lowerdir=${shown}:${added}`)} overlay ${shellQuote(shown)}`,
  ];
}
