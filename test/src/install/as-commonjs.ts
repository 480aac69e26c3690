/** A program whose imports are named or default, as somebody would write it in CommonJS. */
export function asCommonJs(program: string): string {
  const body = program.replaceAll(/^import (\w+|\{[^}]*\}) from (\S+);/gm, 'const $1 = require($2);');
  return `(async () => {\n${body}\n})();\n`;
}
