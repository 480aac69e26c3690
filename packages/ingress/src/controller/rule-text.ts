// Writes rules from their parsed form, so that Traefik reads nothing that the parser has not seen. The rules avoid
// `Host`: for each use of it, Traefik adds a TLS route, sorts all TLS routes again, and ranks that route above every TCP router.
import type { Router } from '../tags/router.js';
import type { Hosts, Matcher } from '../tags/rule.js';

type RuleKind = Pick<Router, 'protocol' | 'syntax'>;

const quote = (value: string): string => (/[`\r]/.test(value) ? JSON.stringify(value) : `\`${value}\``);
const call = (name: string, values: readonly string[]): string => `${name}(${values.map(quote).join()})`;

/** A rule that matches what `Host` or `HostSNI` would match for any of the hosts. */
export function hostsRule(hosts: readonly string[], { protocol, syntax }: RuleKind): string {
  if (syntax === 'v2') return call(protocol === 'tcp' ? 'HostSNI' : 'HostHeader', hosts);
  // Sorting makes the expression smaller, because Go merges the common prefixes of adjacent alternatives.
  const patterns = hosts.toSorted().map(hostPattern);
  return call(protocol === 'tcp' ? 'HostSNIRegexp' : 'HostRegexp', [`^(?:${patterns.join('|')})\\.?$`]);
}

/** The regular expression for one host, in which a leading `*` stands for one label. */
function hostPattern(host: string): string {
  const name = host.toLowerCase().replace(/\.$/, '');
  return name.startsWith('*') ? `[^.]*${escapeName(name.slice(1))}` : escapeName(name);
}

/** Go's expressions can escape only printable ASCII. No host name has another character, so a harmless one replaces it. */
const escapeName = (name: string): string =>
  name.replaceAll(/[^\w-]/g, (character) => (/[ -~]/.test(character) ? `\\${character}` : '_'));

/** The text of a router's rule, restricted to the given hosts. */
export function ruleText(router: Router, hosts: Hosts): string {
  const { parts } = router.rule;
  const textOf = ({ name, values }: Matcher): string =>
    name === 'Host' ? hostsRule(values, router) : call(name, values);
  const unrestricted = parts.map((part) => (typeof part === 'string' ? part : textOf(part))).join('');
  const [first] = parts;
  const beginsWithHost = typeof first === 'object' && first.name === 'Host' && !parts.includes('||');
  if (hosts === 'any' || (beginsWithHost && first.values.join() === hosts.join())) return unrestricted;
  // The hosts come first, so that the rest of the rule is never evaluated for the requests of other namespaces.
  return parts.length === 0 ? hostsRule(hosts, router) : `${hostsRule(hosts, router)} && (${unrestricted})`;
}
