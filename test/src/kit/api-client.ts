import { eventually } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { finished, steppe, type CommandResult } from './programs.js';
import { request, type PlainReply, type RequestSettings } from './requests.js';

/** The HTTP API of one agent. */
export class ApiClient {
  readonly url: string;
  /** The secret for requests and commands that name none. */
  token: string;
  /** The certificate of the agent's CA as PEM, if it serves HTTPS. */
  readonly ca: string | undefined;

  constructor(url: string, token = '', ca?: string) {
    this.url = url;
    this.token = token;
    this.ca = ca;
  }

  request(path: string, settings: RequestSettings = {}): Promise<PlainReply> {
    return request(this.url + path, { token: this.token, ca: this.ca, ...settings });
  }

  /** @throws an `Error` for any status other than 200 */
  async json<T>(path: string, settings?: RequestSettings): Promise<T> {
    const { status, text } = await this.request(path, settings);
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    return (text === '' ? undefined : JSON.parse(text)) as T;
  }

  /** Like `json`, with the method `PUT`. */
  put<T>(path: string, body?: object): Promise<T> {
    return this.json(path, { method: 'PUT', body });
  }

  /** Runs a command of `steppe`, such as `job run`, against the agent. */
  command(name: string, ...args: readonly string[]): Promise<CommandResult> {
    return finished(steppe(...name.split(' '), `-address=${this.url}`, `-token=${this.token}`, ...args));
  }

  waitForLeader(): Promise<void> {
    return eventually(async () => {
      if ((await this.json<string>('/v1/status/leader')) === '') throw new Error(`${this.url} knows no leader`);
    });
  }

  /** Waits until at least this many nodes are ready. */
  waitForNodes(count: number): Promise<void> {
    return eventually(async () => {
      const nodes = await this.json<readonly { readonly Status: string }[]>('/v1/nodes');
      const ready = nodes.filter(({ Status }) => Status === 'ready').length;
      if (ready < count) throw new Error(`${ready} of ${count} nodes are ready`);
    });
  }

  /** Creates the management token as soon as there is a leader, and uses it from then on. @returns its secret */
  async bootstrapAcl(secret: string = randomUUID()): Promise<string> {
    await eventually(async () => {
      const body = { BootstrapSecret: secret };
      const { status, text } = await this.request('/v1/acl/bootstrap', { method: 'PUT', body, token: '' });
      // An attempt that failed during an election may still have been committed.
      if (text.includes('already done')) await this.json('/v1/acl/token/self', { token: secret });
      else if (status !== 200) throw new Error(`failed to bootstrap ACLs: ${status} ${text}`);
    });
    this.token = secret;
    return secret;
  }
}
