// Finds names and hosts in tags without validating them, because even a tag that the ingress refuses counts against a quota.

const DEFINITION_KEY = /^traefik\.((?:http|tcp)\.(?:routers|middlewares|services)\.[^.=]+)\.([^=]+)=/i;

interface DefiningTag {
  /** The router, middleware or service, in lower case, such as `http.routers.web`. */
  readonly name: string;
  /** The rest of the key, in lower case. */
  readonly field: string;
  readonly value: string;
}

/** Splits a tag that configures a router, a middleware or a service; `undefined` for any other tag. */
export function definitionInTag(tag: string): DefiningTag | undefined {
  const [key, name = '', field = ''] = DEFINITION_KEY.exec(tag) ?? [];
  if (key === undefined) return undefined;
  return { name: name.toLowerCase(), field: field.trim().toLowerCase(), value: tag.slice(key.length).trim() };
}

/** The arguments of the matchers `Host` and `HostSNI` in a rule, whatever their case and their quotes. */
export const hostsInRule = (rule: string): readonly string[] =>
  [...rule.matchAll(/host(?:sni)?\s{0,100}\(([^()]+)/gi)].flatMap(([, list = '']) => hostsInList(list));

/** The hosts in a list with commas, in lower case and without final dots. */
export const hostsInList = (list: string): readonly string[] =>
  list
    .toLowerCase()
    .split(/[\s,`"]+/)
    .map((host) => host.replace(/\.$/, ''))
    .filter((host) => host !== '' && host !== '*');
