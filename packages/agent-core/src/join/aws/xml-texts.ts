/**
 * The non-empty texts of the elements at a path such as `a/b/c`. It suffices for the addresses and tokens in EC2's replies:
 * it decodes no entities, and knows no CDATA.
 */
export function xmlTexts(xml: string, path: string): readonly string[] {
  const wanted = path.split('/');
  const open: string[] = [];
  const texts: string[] = [];
  for (const [, tag = '', text = ''] of xml.matchAll(/<([^<>]+)>([^<]*)/g)) {
    if (tag.startsWith('/')) open.pop();
    else if (!/^[?!]|\/$/.test(tag)) {
      open.push(...tag.split(/\s/, 1));
      if (open.length === wanted.length && open.every((name, depth) => name === wanted[depth])) texts.push(text.trim());
    }
  }
  return texts.filter((text) => text !== '');
}
