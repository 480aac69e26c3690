import { join } from 'node:path';
import { shellWord } from '../text/shell-word.js';

/** A program whose command lines shells can complete. */
export interface InstalledProgram {
  /** Name of the executable. */
  readonly name: string;
  /** The command that starts it; usually only its path. */
  readonly command: readonly string[];
}

/** Directories of a user. */
export interface UserDirs {
  readonly home: string;
  /** `XDG_CONFIG_HOME`; default `.config` in the home directory. */
  readonly config?: string | undefined;
  /** `ZDOTDIR`; default the home directory. */
  readonly zsh?: string | undefined;
}

/** A shell, and the line that registers completion for a program. */
export interface Shell {
  readonly name: string;
  /** Candidate startup files. The line goes into the first one that the shell reads. */
  readonly places: (directories: UserDirs, program: string) => readonly Place[];
  readonly line: (program: InstalledProgram) => string;
}

interface Place {
  readonly file: string;
  /** Exists if the shell reads the file. */
  readonly sign: string;
}

const commandOf = ({ command }: InstalledProgram): string => command.map(shellWord).join(' ');
const startUpFile = (directory: string, name: string): Place => ({
  file: join(directory, name),
  sign: join(directory, name),
});

export const SHELLS: readonly Shell[] = [
  {
    name: 'bash',
    places: ({ home }) => [startUpFile(home, '.bashrc'), startUpFile(home, '.bash_profile')],
    line: (program) => `complete -C ${shellWord(commandOf(program))} ${program.name}`,
  },
  {
    name: 'zsh',
    places: ({ home, zsh = home }) => [startUpFile(zsh, '.zshrc')],
    // zsh keeps the beginning of a word up to its last `/` or `=`, and quotes the candidates. No space follows a directory.
    line: (program) => {
      const { name } = program;
      const call = `COMP_SHELL=zsh COMP_LINE=$line ${commandOf(program)} ${name} "$PREFIX" 2>/dev/null`;
      return [
        '(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i; }',
        `_${name}() { local line="$words[1,CURRENT-1] $QIPREFIX$PREFIX"; compset -P '*[/=]'; local found=("\${(@f)$(${call})}"); compadd -S '' -- \${(M)found:#*/}; compadd -- \${found:#*/}; }`,
        `compdef _${name} ${name}`,
      ].join('; ');
    },
  },
  {
    name: 'fish',
    places: ({ home, config = join(home, '.config') }, name) => [
      { file: join(config, 'fish', 'completions', `${name}.fish`), sign: join(config, 'fish') },
    ],
    line: (program) => {
      const { name } = program;
      const call = `COMP_SHELL=fish COMP_LINE=(commandline -cp | string collect) ${commandOf(program)} 2>/dev/null`;
      return `complete -c ${name} -f -a ${shellWord(`(${call})`)}`;
    },
  },
];
