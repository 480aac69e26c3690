import { decodeValue, JSON_OBJECT, lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Clock, ProcessId } from '@steppe/runtime';
import { captureProgram, processId, requireMounts, withDeadline } from '@steppe/runtime/internal';
import { errorMessage, goQuote } from '@steppe/values';
import { dirname } from 'node:path';
import { TOOL_PATH } from '../../host/system-tools.js';
import { GROUP_INTERFACE } from '../../interpolation/port-variables.js';
import { findPlugin, pluginDirs, type CniPlugin } from './cni-config.js';
import type { CniRecord } from './cni-records.js';

const TIMEOUT_MS = 60_000;
const MAX_REASON_LENGTH = 1_024;
const FAILURE = lenient.object({ msg: lenient.text, details: lenient.text });

interface PluginCall {
  readonly plugin: CniPlugin;
  readonly record: CniRecord;
  /** Path of the namespace; empty if it is gone. */
  readonly namespace: string;
  /** The plugin gets its configuration, and so can act, only after this has resolved. */
  readonly onStart?: (process: ProcessId) => Promise<void>;
  readonly signal?: AbortSignal;
  readonly clock: Clock;
}

/** Runs one plugin as the CNI specification prescribes. @returns its result, which only `ADD` has */
export async function callPlugin(command: 'ADD' | 'DEL' | 'CHECK', call: PluginCall): Promise<CniRecord['result']> {
  const { plugin, record, namespace, onStart, clock } = call;
  const env = {
    PATH: TOOL_PATH,
    CNI_COMMAND: command,
    CNI_CONTAINERID: record.allocId,
    CNI_IFNAME: GROUP_INTERFACE,
    CNI_NETNS: namespace,
    CNI_PATH: record.path,
    CNI_ARGS: record.args,
  };
  let started: Promise<void> | undefined;
  const input = async (pid: number): Promise<string> => {
    started = onStart?.(processId(pid));
    await started;
    return JSON.stringify(inputOf(command, call));
  };
  const reason = (): Error => new Error(`it did not finish within ${TIMEOUT_MS / 1_000}s`);
  try {
    await requireMounts(...pluginDirs(record.path));
    const file = findPlugin(plugin.type, record.path);
    const options = { env, cwd: dirname(file), input, hasOwnGroup: true, timeoutMs: Number.POSITIVE_INFINITY };
    const { stdout, failure, stderr } = await withDeadline(
      { clock, timeoutMs: TIMEOUT_MS, reason, signals: [call.signal] },
      (signal) => captureProgram(file, [], { ...options, signal }),
    );
    const reply = tryDecodeJson(JSON_OBJECT, stdout.toString());
    if (failure !== undefined) {
      const { msg, details } = decodeValue(FAILURE, reply);
      throw new Error((msg === '' ? [failure, stderr] : [msg, details]).filter(Boolean).join('; '));
    }
    if (command === 'ADD' && reply === undefined) throw new Error('its result is not a JSON object');
    return reply;
  } catch (cause) {
    const text = errorMessage(cause).slice(0, MAX_REASON_LENGTH);
    throw new Error(`plugin type=${goQuote(plugin.type)} failed (${command.toLowerCase()}): ${text}`, { cause });
  } finally {
    // The caller's next write must not overtake it.
    await started?.catch(() => undefined);
  }
}

/** `CHECK`, and `prevResult` in a `DEL`, exist since version 0.4.0 of the specification. */
export const hasCheck = (cniVersion: string): boolean => !/^(?:$|0\.[0-3]\.)/.test(cniVersion);

function inputOf(command: string, { plugin, record: { config, result, portMappings } }: PluginCall): object {
  const { name, cniVersion } = config;
  const takesPorts = plugin.capabilities?.['portMappings'] === true;
  return {
    ...plugin,
    name,
    cniVersion,
    prevResult: command === 'ADD' || hasCheck(cniVersion) ? result : undefined,
    ...(takesPorts && { runtimeConfig: { ...plugin.runtimeConfig, portMappings } }),
  };
}
