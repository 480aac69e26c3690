import type { TaskApi } from '@steppe/client';
import { decodeValue, JSON_OBJECT, jsonMap, lenient } from '@steppe/domain/decoding/internal';
import { textFromBytes, type DataReplies } from '@steppe/template';
import { posix } from 'node:path';
import * as v from 'valibot';
import { goList, known, PENDING, RESPONSE, urlOf, type ConsulSource } from './api-source.js';
import { ALL_NODES, ALL_SERVICES, catalogSource } from './catalog-source.js';
import type { Dependency } from './render/render-messages.js';

const KEY = v.object({
  Key: lenient.text,
  /** Base64; `null` for an empty value. */
  Value: v.nullish(v.string()),
  CreateIndex: lenient.number,
  ModifyIndex: lenient.number,
  LockIndex: lenient.number,
  Flags: v.fallback(v.pipe(v.string(), v.regex(/^\d+$/)), '0'),
  Session: lenient.text,
});
const KEYS = goList(KEY);
const TAGS_BY_SERVICE = v.nullish(jsonMap(goList(v.string())), {});

/** Returns where data of Consul comes from; `undefined` for other data. */
export function consulSource(request: Dependency): ConsulSource | undefined {
  switch (request.kind) {
    case 'catalog':
      return catalogSource(request);
    case 'ca': {
      const path = request.service === '' ? 'roots' : `leaf/${encodeURIComponent(request.service)}`;
      return {
        url: urlOf(`/v1/agent/connect/ca/${path}`, {}),
        convert: (body) => known(decodeValue(JSON_OBJECT, body, RESPONSE)),
      };
    }
    case 'key': {
      const [key, place] = [cleaned(request.key), { ...request.parameters, dc: request.datacenter }];
      return {
        url: urlOf(pathOf(key), place),
        prefixUrl: prefixUrlOf(key, place),
        convert: (body) => {
          const [found] = decodeValue(KEYS, body, RESPONSE);
          return found === undefined && request.waits ? PENDING : known(found && pairOf(found).value);
        },
      };
    }
    case 'keys': {
      const [prefix, place] = [cleaned(request.prefix), { ...request.parameters, dc: request.datacenter }];
      return {
        url: urlOf(pathOf(prefix), { ...place, recurse: 'true' }),
        prefixUrl: prefixUrlOf(prefix, place),
        // Policies usually name a directory with its slash.
        needs: [{ kind: 'key', name: cleaned(`${prefix}/`) }],
        through: withExactFlags,
        convert: (body) => {
          const found = decodeValue(KEYS, body, RESPONSE);
          return found.length === 0 && request.waits ? PENDING : known(found.map(pairOf));
        },
      };
    }
    case 'service': {
      const { datacenter, isConnect = false, name, near, parameters, tag } = request;
      const path = `/v1/health/${isConnect ? 'connect' : 'service'}/${encodeURIComponent(name)}`;
      return {
        url: urlOf(path, { ...parameters, dc: datacenter, near, tag }),
        needs: [{ kind: 'service', name }, ALL_NODES],
        convert: (body) => known(body ?? []),
      };
    }
    case 'services':
      return {
        url: urlOf('/v1/catalog/services', { ...request.parameters, dc: request.datacenter }),
        needs: [ALL_SERVICES],
        convert: (body) =>
          known(Object.entries(decodeValue(TAGS_BY_SERVICE, body, RESPONSE)).map(([name, tags]) => ({ name, tags }))),
      };
    default:
      return undefined;
  }
}

/** Consul redirects `a//b` and `a/../b`. Following that could lead the token out of the KV store. */
const cleaned = (key: string): string => posix.normalize(`./${key}`).replace(/^\.(?:\/|$)/, '');

const pathOf = (key: string): string => `/v1/kv/${key.split('/').map(encodeURIComponent).join('/')}`;

/** A short listing whose index covers the top directory of a key. */
const prefixUrlOf = (key: string, place: Readonly<Record<string, string>>): string =>
  urlOf(pathOf(key.slice(0, Math.max(0, key.indexOf('/')))), { ...place, keys: 'true', separator: '/' });

/** Flags have 64 bits, which `JSON.parse` would round. Inside a JSON string, these quotes would be escaped. */
const withExactFlags = (api: Pick<TaskApi, 'get'>): Pick<TaskApi, 'get'> => ({
  async get(url, options) {
    const reply = await api.get(url, options);
    return { ...reply, body: reply.body.replace(/"Flags": ?(\d+)/g, '"Flags":"$1"') };
  },
});

const pairOf = (found: v.InferOutput<typeof KEY>): DataReplies['keys'][number] => ({
  key: found.Key,
  value: textFromBytes(Buffer.from(found.Value ?? '', 'base64')),
  createIndex: found.CreateIndex,
  modifyIndex: found.ModifyIndex,
  lockIndex: found.LockIndex,
  flags: found.Flags,
  session: found.Session,
});
