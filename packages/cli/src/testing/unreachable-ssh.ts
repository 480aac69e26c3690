import { createTempDirectory } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const SCRIPT = `#!/bin/sh
for destination; do :; done
if [ "$1" != -G ]; then
  while [ "$1" != -- ]; do shift; done
  echo "$2" >>"$PATH/logins"
  exit 255
fi
destination=\${destination#ssh://}
host=\${destination#*@}
host=\${host%:22}
case $destination in *@*) echo "user \${destination%@*}" ;; *) echo 'user me' ;; esac
[ "$host" != "\${ALIAS%=*}" ] || host=\${ALIAS#*=}
printf 'hostname %s\\nport 22\\n' "$host"
`;

/** An `ssh` that connects to nothing, and fails. The variable `ALIAS=NAME=HOST` is its configuration. */
export function unreachableSsh(): { readonly PATH: string; readonly logins: () => readonly string[] } {
  const PATH = createTempDirectory();
  writeFileSync(join(PATH, 'ssh'), SCRIPT, { mode: 0o755 });
  writeFileSync(join(PATH, 'logins'), '');
  return { PATH, logins: () => readFileSync(join(PATH, 'logins'), 'utf8').match(/\S+/g) ?? [] };
}
