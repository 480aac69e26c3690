// Writes rules anew from what was parsed, so that Traefik reads nothing else.
// They avoid `Host`: for each, Traefik adds a route for TLS, sorts all of those again, and lets it precede all TCP routers.
import type { Router } from '../tags/confine-tags.js';
import type { Matcher } from '../tags/rule.js';

type Dialect = Pick<Router, 'protocol' | 'syntax'>;

const quote = (value: string): string => (/[`\r]/.test(value) ? JSON.stringify(value) : `\`${value}\``);
const call = (name: string, values: readonly string[]): string => `${name}(${values.map(quote).join()})`;

/** Matches what `Host` or `HostSNI` would match for any of them. */
export function hostsRule(hosts: readonly string[], { protocol, syntax }: Dialect): string {
  if (syntax === 'v2') return call(protocol === 'tcp' ? 'HostSNI' : 'HostHeader', hosts);
  // Go joins the common beginnings of neighbours.
  const patterns = hosts.toSorted().map((host) =>
    host
      .toLowerCase()
      .replace(/\.$/, '')
      .replaceAll(/[^\w-]/g, (character, at) => (character === '*' && at === 0 ? '[^.]*' : escape(character))),
  );
  return call(protocol === 'tcp' ? 'HostSNIRegexp' : 'HostRegexp', [`^(?:${patterns.join('|')})\\.?$`]);
}

const escape = (character: string): string => (/[ -~]/.test(character) ? `\\${character}` : '_');

/** @param hosts - the only ones that it may match */
export function ruleText(router: Router, hosts: readonly string[] | 'any'): string {
  const { parts } = router.rule;
  const textOf = ({ name, values }: Matcher): string =>
    name === 'Host' ? hostsRule(values, router) : call(name, values);
  const own = parts.map((part) => (typeof part === 'string' ? part : textOf(part))).join('');
  const [first] = parts;
  const beginsWithHost = typeof first === 'object' && first.name === 'Host' && !parts.includes('||');
  if (hosts === 'any' || (beginsWithHost && first.values.join() === hosts.join())) return own;
  // With the hosts first, the requests of others never reach the rest.
  return parts.length === 0 ? hostsRule(hosts, router) : `${hostsRule(hosts, router)} && (${own})`;
}
