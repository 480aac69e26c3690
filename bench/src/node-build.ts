import { execFileSync } from 'node:child_process';

/** The version and build of a Node.js. One without a start-up snapshot, such as conda-forge's, starts every program more slowly. */
export function describeNode(executable: string): string {
  const question =
    '[process.version, process.config.variables.node_shared, process.config.variables.node_use_node_snapshot].join()';
  const [version, isShared, hasSnapshot] = execFileSync(executable, ['-p', question], { encoding: 'utf8' })
    .trim()
    .split(',');
  return `${version} (${isShared === 'true' ? 'shared' : 'static'} build ${hasSnapshot === 'true' ? 'with' : 'without'} a start-up snapshot)`;
}
