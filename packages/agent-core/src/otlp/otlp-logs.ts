import type { OtlpSettings } from '@steppe/config/internal';
import type { TaskLogLine } from '@steppe/extension';
import type { RecordQueue } from '@steppe/log-stream';
import type { Random } from '@steppe/runtime';
import type { AgentIdentity } from '../identity/agent-identity.js';
import { BUILD } from '../identity/build.js';
import { AgentLogExport } from './agent-log-export.js';
import { OtlpExporter, type OtlpExporterDeps } from './otlp-exporter.js';
import type { Attributes, OtlpRecord } from './otlp-messages.js';

export interface OtlpLogsDeps extends OtlpExporterDeps {
  readonly identity: AgentIdentity;
  /** The agent's log as JSON lines; `undefined` if it is not exported. */
  readonly queue: RecordQueue | undefined;
  readonly random: Random;
}

/** Sends the logs of an agent and its tasks to one receiver, each with the attributes of its resource. */
export class OtlpLogs {
  readonly #exporter: OtlpExporter;
  readonly #host: Attributes;
  readonly #agentLog: AgentLogExport | undefined;
  #lastNs = 0n;

  /** Starts to export the agent's log. */
  constructor(settings: OtlpSettings, { identity, queue, ...deps }: OtlpLogsDeps) {
    const { nodeName, region, datacenter } = identity;
    const exporter = new OtlpExporter(settings, deps);
    this.#exporter = exporter;
    this.#host = { 'host.name': nodeName, 'nomad.region': region, 'nomad.datacenter': datacenter };
    const service = {
      'service.name': 'steppe',
      'service.version': BUILD.steppeVersion,
      'service.instance.id': `${nodeName}.${region}`,
    };
    this.#agentLog = queue && new AgentLogExport({ ...service, ...this.#host }, { ...deps, queue, exporter });
  }

  /** As `TaskLogSink.write`. */
  writeTaskLines(lines: readonly TaskLogLine[], signal: AbortSignal): Promise<void> {
    const resources: { readonly resource: Attributes; readonly records: OtlpRecord[] }[] = [];
    let previous: TaskLogLine | undefined;
    for (const line of lines) {
      if (line.allocId !== previous?.allocId || line.task !== previous.task) {
        resources.push({ resource: this.#resourceOf(line), records: [] });
      }
      resources.at(-1)?.records.push(this.#recordOf(line));
      previous = line;
    }
    return this.#exporter.export('tasks', resources, signal);
  }

  async stop(): Promise<void> {
    await this.#agentLog?.stop();
  }

  #resourceOf({ namespace, jobId, group, allocId, task }: TaskLogLine): Attributes {
    return {
      'service.name': jobId,
      'service.namespace': namespace,
      'service.instance.id': allocId,
      'nomad.namespace': namespace,
      'nomad.job.id': jobId,
      'nomad.group.name': group,
      'nomad.alloc.id': allocId,
      'nomad.task.name': task,
      ...this.#host,
    };
  }

  #recordOf({ id, stream, text, isPartial, readAtMs }: TaskLogLine): OtlpRecord {
    // Stores sort by time, and some drop equal lines of the same time, so lines that were read together get their own.
    const readNs = BigInt(readAtMs) * MILLISECOND;
    this.#lastNs = this.#lastNs >= readNs && this.#lastNs < readNs + MILLISECOND ? this.#lastNs + 1n : readNs;
    const attributes = { 'log.iostream': stream, 'log.record.uid': id, ...(isPartial && { 'log.partial': true }) };
    // Some receivers do not fall back to the observed time.
    return { timeNs: this.#lastNs, observedNs: this.#lastNs, body: text, attributes };
  }
}

const MILLISECOND = 1_000_000n;
