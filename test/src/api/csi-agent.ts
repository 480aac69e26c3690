import type { Node } from '@steppe/domain';
import type { CsiCall, CsiMethod } from '@steppe/domain/csi/internal';
import { CsiPluginCalls } from '@steppe/region/internal';
import { Clock, provide } from '@steppe/runtime/di';
import { NODES } from '@steppe/state/internal';
import { StateStore } from '@steppe/state/di';
import { jobSpec } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { nodeOf, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

export const NODE_ID = uuidOf(998);
export const WRITER = { AccessMode: 'single-node-writer', AttachmentMode: 'file-system' };

const CONTROLLER = {
  allocId: uuidOf(1),
  capabilities: ['CREATE_DELETE_VOLUME', 'EXPAND_VOLUME', 'CREATE_DELETE_SNAPSHOT', 'LIST_SNAPSHOTS'],
  provider: 'disks.example',
  providerVersion: '2',
  requiresController: true,
  requiresTopologies: false,
  healthy: true,
  healthDescription: 'healthy',
  updateTimeMs: 1,
};

function replyTo({ method, request }: CsiCall): object {
  if (method === 'CreateVolume') {
    const { name, capacityMin: capacity, snapshotId, cloneId } = request;
    return { externalId: `vol-${name}`, capacity, context: { share: name }, snapshotId, cloneId, topologies: [] };
  }
  if (method === 'ControllerExpandVolume') return { capacity: request.capacityMin, isNodeExpansionRequired: true };
  if (method === 'CreateSnapshot') {
    return { id: 'snap', externalSourceVolumeId: request.externalId, sizeBytes: 1, createTimeMs: 2_500, isReady: true };
  }
  return {
    isConfirmed: true,
    message: '',
    isExpanded: true,
    isReleased: true,
    problem: '',
    snapshots: [],
    nextToken: '',
  };
}

/** A server with one node, which runs the plugin `disks`. The tests answer its calls. */
export class CsiAgent {
  agent!: SchedulingAgent;
  calls: CsiCall[] = [];
  /** An answer of `undefined` stands for the usual one. */
  answers: Partial<Record<CsiMethod, () => unknown>> = {};

  async start(tokens: Readonly<Record<string, string>>): Promise<void> {
    const send = async (_: string, call: CsiCall): Promise<unknown> => {
      this.calls.push(call);
      return (await this.answers[call.method]?.()) ?? { reply: replyTo(call) };
    };
    const callsModule = new ContainerModule(({ rebind }) => {
      provide(
        rebind(CsiPluginCalls),
        { state: StateStore, clock: Clock },
        (deps) => new CsiPluginCalls({ ...deps, send }),
      );
    });
    this.agent = await startSchedulingAgent({ tokens, modules: [callsModule] });
    await this.send('PUT namespace', { Name: 'team' });
    const task = { CSIPluginConfig: { ID: 'disks', Type: 'monolith' } };
    await this.send('PUT jobs', {
      Job: jobSpec('plugin', { job: { Type: 'system' }, group: { Name: 'front' }, task }),
    });
    await this.send('PUT jobs', { Job: jobSpec('web') });
    await this.agent.placeAllocation({ id: CONTROLLER.allocId, jobId: 'plugin' });
    await this.setNode({});
  }

  async setNode(changes: Partial<Node>): Promise<void> {
    const disks = { ...CONTROLLER, externalNodeId: 'vm', maxVolumes: 0, topology: { zone: 'a' } };
    const plugins = { csiControllerPlugins: { disks: CONTROLLER }, csiNodePlugins: { disks } };
    await this.agent.state.transact((tx) => tx.put(NODES, nodeOf(NODE_ID, { ...plugins, ...changes })));
  }

  /** @param line - such as `GET volumes?type=csi` */
  send(line: string, body?: object, token = 'root'): ReturnType<SchedulingAgent['request']> {
    const [method = '', path] = line.split(' ');
    return this.agent.request(`/v1/${path}`, { method, token, body: body === undefined ? null : JSON.stringify(body) });
  }
}
