import type { AgentRole } from '@steppe/certificates/internal';
import { ConfigEditor } from '@steppe/config/internal';
import { unbracketHost } from '@steppe/values/internal';
import { withoutFounding } from './configuration.js';
import { formatEndpoint, isLoopback, parseEndpoint } from './endpoint.js';
import { hasMoved } from './relocation.js';
import type { Settings } from './settings.js';

interface Change {
  readonly role: AgentRole;
  readonly from: Settings;
  readonly to: Settings;
  /** Servers that an earlier run has written. The user's own entries stay. */
  readonly obsoleteServers: readonly string[];
}

/** A configuration with other addresses, servers or another cluster key, and all of the user's edits. */
export function reconfigured(text: string, { role, from, to, obsoleteServers }: Change): string {
  const hasNewServers = String(to.servers) !== String(from.servers);
  const editor = new ConfigEditor(hasNewServers ? withoutFounding(text) : text);
  if (hasMoved(from, to)) move(editor, from, to);
  if (to.outerAddress !== from.outerAddress) editor.set('advertise.outer', to.outerAddress);
  if (to.closesPorts !== from.closesPorts) editor.setSwitch('close_ports', to.closesPorts);
  // A key is removed when it returns to its default.
  if (to.outerAddress === '' && from.outerAddress !== '') editor.unset('advertise.outer');
  if (!to.closesPorts && from.closesPorts) editor.unset('close_ports');
  if (to.gossipKey !== from.gossipKey) editor.set('server.encrypt', to.gossipKey);
  if (!hasNewServers) return editor.text;
  // An agent refuses a mix of the old keys and the block.
  const hasOldKeys = editor.has('server.retry_join') || editor.has('server.start_join');
  const block = hasOldKeys ? 'server' : 'server.server_join';
  if (role === 'server' && !editor.has(block)) editor.set(`${block}.retry_interval`, '5s');
  editor.prepend(role === 'server' ? `${block}.retry_join` : 'client.servers', to.servers, obsoleteServers);
  return editor.text;
}

function move(editor: ConfigEditor, from: Settings, to: Settings): void {
  if (to.bind !== from.bind) editor.set('bind_addr', to.bind);
  for (const path of ['addresses', 'dns.address']) editor.replace(path, (text) => withHost(text, from.bind, to.bind));
  for (const path of ['advertise.http', 'advertise.rpc', 'advertise.serf']) {
    if (editor.has(path)) editor.replace(path, (text) => withHost(text, from.address, to.address));
    else if (to.bind !== to.address || isLoopback(to.address)) editor.set(path, to.address);
  }
  if (to.device !== '') editor.replace('client.network_interface', (name) => (name === from.device ? to.device : name));
}

/** @param addresses - separated by spaces, with or without ports */
const withHost = (addresses: string, former: string, host: string): string =>
  addresses.replaceAll(/\S+/g, (address) => {
    const endpoint = parseEndpoint(address);
    if (endpoint?.host === former) return formatEndpoint({ ...endpoint, host });
    return unbracketHost(address) === former ? host : address;
  });
