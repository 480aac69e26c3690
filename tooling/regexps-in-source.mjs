import { parseSync, Visitor } from 'oxc-parser';

/** Stands for a part of a pattern that is known only at run time. */
const UNKNOWN = 'x';
/** Only a quantifier can make an expression slow. */
const QUANTIFIER = /[*+{]/;
/** Most files lack even this trace of such an expression, and need no parsing. A literal is on one line. */
const CANDIDATE = /RegExp|\/(?![*/]).*[*+{].*\//;

/**
 * Finds the regular expression literals and `RegExp` calls with quantifiers, with the file's constants filled in.
 * @param {string} file
 * @param {string} text
 * @returns {{ line: number, source: string, flags: string }[]}
 */
export function regexpsIn(file, text) {
  if (!CANDIDATE.test(text)) return [];
  const { program, errors } = parseSync(file, text);
  if (errors.length > 0) throw new Error(`${file}: ${errors[0].message}`);
  const constants = new Map();
  const found = [];
  const add = ({ start }, source, flags) =>
    found.push({ line: text.slice(0, start).split('\n').length, source, flags });
  const addCall = (node) => {
    if (node.callee.name !== 'RegExp') return;
    const [pattern, flags] = node.arguments;
    add(node, textOf(pattern, constants), flags?.value ?? '');
  };
  new Visitor({
    VariableDeclarator: ({ id, init }) => constants.set(id.name, textOf(init, constants)),
    Literal: (node) => node.regex && add(node, node.regex.pattern, node.regex.flags),
    NewExpression: addCall,
    CallExpression: addCall,
  }).visit(program);
  return found.filter(({ source }) => QUANTIFIER.test(source));
}

function textOf(node, constants, form = 'cooked') {
  switch (node?.type) {
    case 'Literal':
      return node.regex?.pattern ?? String(node.value);
    case 'Identifier':
      return constants.get(node.name) ?? UNKNOWN;
    case 'MemberExpression':
      return node.property.name === 'source' ? textOf(node.object, constants) : UNKNOWN;
    case 'BinaryExpression':
      return node.operator === '+' ? textOf(node.left, constants) + textOf(node.right, constants) : UNKNOWN;
    case 'TaggedTemplateExpression':
      return node.tag.property?.name === 'raw' ? textOf(node.quasi, constants, 'raw') : UNKNOWN;
    case 'TemplateLiteral':
      return node.quasis
        .map(({ value, tail }, index) => value[form] + (tail ? '' : textOf(node.expressions[index], constants)))
        .join('');
    default:
      return UNKNOWN;
  }
}
