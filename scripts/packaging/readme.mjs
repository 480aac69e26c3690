import { posix } from 'node:path';

/**
 * The README of a package as its users install it. A tarball has none of the files that relative links point to, so each
 * link becomes its text and the path in the repository.
 * @param directory - directory of the package in the repository, such as `packages/acl`
 */
export function publishedReadme(text, directory) {
  return text.replaceAll(/^```[^]*?^```|\[([^\]]+)\]\((?!https?:|#)([^)\s]+)\)/gm, (match, label, target) =>
    target === undefined ? match : `${label} (\`${posix.join(directory, target)}\` in the repository)`,
  );
}
