import { goQuote, type Interfaces } from '@steppe/values';
import { joinHostPort, privateAddress, unbracketHost } from '@steppe/values/internal';
import { isIP, isIPv6 } from 'node:net';
import { configError } from '../errors.js';
import type { AgentConfig } from '../schema/agent-schema.js';
import { fillAddressTemplate } from './address-template.js';

/**
 * Determines the addresses to bind and advertise, with ports: expands templates, completes `addresses` from `bind_addr`,
 * and `advertise` from the bound addresses.
 * @throws CONFIG_INVALID naming the setting
 */
export function resolveAddresses(config: AgentConfig, interfaces: Interfaces): AgentConfig {
  return resolve(config, interfaces, '');
}

const EXAMPLE_ADDRESS = '10.0.0.1';
const EXAMPLE_MACHINE: Interfaces = () => [
  { interface: 'example', address: EXAMPLE_ADDRESS, internal: false, isDefaultRoute: true },
  { interface: 'lo', address: '127.0.0.1', internal: true },
];

/**
 * {@link resolveAddresses} on a made-up machine that has every address that the configuration asks for.
 * @throws CONFIG_INVALID for mistakes that do not depend on the machine
 */
export function resolveExampleAddresses(config: AgentConfig): AgentConfig {
  return resolve(config, EXAMPLE_MACHINE, EXAMPLE_ADDRESS);
}

function resolve(config: AgentConfig, interfaces: Interfaces, fallback: string): AgentConfig {
  const fill = (text: string, key: string): string => fillAddressTemplate(text, key, interfaces, fallback).trim();
  const fillHosts = (text: string, key: string): string => fill(text, key).replaceAll(/\S+/g, unbracketHost);
  const bindAddr = fillHosts(config.bindAddr, 'bind_addr');
  const bindOf = (name: 'http' | 'rpc' | 'serf'): string => {
    const own = fillHosts(config.addresses[name], `addresses.${name}`);
    const wrong = (own || bindAddr).split(/\s+/).find((host) => /[[\]]|^[^:]*:\d+$/.test(host));
    // Client agents listen only for HTTP.
    if (wrong === undefined || (name !== 'http' && !config.server.enabled)) return own || bindAddr;
    const key = own === '' ? 'bind_addr' : `addresses.${name}`;
    throw invalid(key, `${key}: ${goQuote(wrong)} is not an address without a port. The port is ports.${name}`);
  };
  const addresses = { http: bindOf('http'), rpc: bindOf('rpc'), serf: bindOf('serf') };
  const advertiseOf = (name: 'http' | 'rpc' | 'serf'): string => {
    const given = fill(config.advertise[name], `advertise.${name}`);
    const host =
      given === '' ? defaultAdvertise(name, addresses[name].split(/\s+/)[0] ?? '', config.devMode, interfaces) : given;
    return withPort(host, config.ports[name]);
  };
  const outer = fillHosts(config.advertise.outer, 'advertise.outer');
  if (outer !== '' && (isIP(outer) === 0 || /^[0.:]+$/.test(outer)))
    throw invalid(
      'advertise.outer',
      `advertise.outer: ${goQuote(outer)} is not the IP address of a machine, without a port`,
    );
  const advertise = {
    ...config.advertise,
    ...(outer !== '' && { outer }),
    http: advertiseOf('http'),
    rpc: advertiseOf('rpc'),
    // Only servers take part in gossip.
    serf: config.server.enabled ? advertiseOf('serf') : config.advertise.serf,
  };
  // A server with a public and a private network card listens on both.
  const addsOuter =
    outer !== '' &&
    config.server.enabled &&
    config.addresses.http === '' &&
    ![outer, '::', ...(isIPv6(outer) ? [] : ['0.0.0.0'])].includes(bindAddr) &&
    interfaces().some(({ address }) => address === outer);
  const http = addsOuter ? `${addresses.http} ${outer}` : addresses.http;
  return { ...config, bindAddr, addresses: { ...addresses, http }, advertise };
}

function defaultAdvertise(name: string, bind: string, devMode: boolean, interfaces: Interfaces): string {
  if (isLoopback(bind)) {
    if (devMode) return bind;
    throw invalid(
      `advertise.${name}`,
      'Defaulting advertise to localhost is unsafe, please set advertise manually: advertise.http, advertise.rpc and advertise.serf',
    );
  }
  if (bind !== '0.0.0.0' && bind !== '::') return bind;
  const address = privateAddress(interfaces);
  if (address === undefined) {
    throw invalid(`advertise.${name}`, `No private address found to advertise, please set advertise.${name} manually`);
  }
  return address;
}

const isLoopback = (host: string): boolean => host === 'localhost' || host === '::1' || host.startsWith('127.');

/** Appends the port unless the host has one, and adds brackets to IPv6 addresses. */
function withPort(host: string, port: number): string {
  if (isIPv6(host)) return joinHostPort(host, port);
  return /^(\[.*\]|[^:]+):\d+$/.test(host) ? host : `${host}:${port}`;
}

const invalid = (key: string, message: string): Error => configError({ code: 'CONFIG_INVALID', key }, message);
