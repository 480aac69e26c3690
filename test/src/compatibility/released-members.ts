import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RELEASES, type Release } from '../upgrade/releases.js';
import { root } from '../workspace/workspace-dirs.js';

/** A token or a class, which can be a token too. */
export interface ReleasedService {
  readonly entry: string;
  readonly name: string;
  readonly members: readonly Member[];
}

interface Member {
  readonly name: string;
  readonly isOptional: boolean;
}

const SUFFIX = '.api.txt';
const TOKEN = /^export declare (?:const (\w+): inversify\.ServiceIdentifier<(.*)>;|class (\w+))/gm;
const MEMBER = /(?:^|;)\s*(?:abstract |get |set )?(\w+)(\?)?[(<:]/g;

/** Reads the services of a release from its recorded types, or those of today's report. Types without members are left out. */
export function readServices(release?: Release): readonly ReleasedService[] {
  const reports = readReports(release);
  return [...reports].flatMap(([module, text]) =>
    Array.from(text.matchAll(TOKEN), ([, token, type, className = '']) => ({
      entry: `@steppe/${module.replaceAll('.', '/')}`,
      name: token ?? className,
      members: membersOf(type ?? className, module, reports),
    })).filter(({ members }) => members.length > 0),
  );
}

/** The reports of newer releases follow, because a release lacks those that they have unchanged. The first declaration counts. */
function readReports(release: Release | undefined): ReadonlyMap<string, string> {
  const newer = release && RELEASES.slice(RELEASES.indexOf(release)).map((each) => `compatibility/${each}`);
  const directories = (newer ?? ['api-report']).map((name) => join(root, 'test', name));
  const reports = new Map<string, string>();
  for (const directory of directories) {
    for (const file of readdirSync(directory).filter((name) => name.endsWith(SUFFIX))) {
      const module = file.slice(0, -SUFFIX.length);
      reports.set(module, (reports.get(module) ?? '') + readFileSync(join(directory, file), 'utf8'));
    }
  }
  return reports;
}

function membersOf(type: string, module: string, reports: ReadonlyMap<string, string>): readonly Member[] {
  const text = reports.get(module) ?? '';
  const [, whole, picked = ''] = /^Pick<([\w.]+), ([^<>]*)>$/.exec(type) ?? [];
  if (whole !== undefined) return membersOf(whole, module, reports).filter(({ name }) => picked.includes(`'${name}'`));
  const parts = type.replaceAll(/<[^<>]*>/g, '').split(/ & |, /);
  if (parts.length > 1) return parts.flatMap((part) => membersOf(part, module, reports));
  const [, qualifier, name] = /^(?:(\w+)\.)?(\w+)$/.exec(parts[0] ?? '') ?? [];
  if (name === undefined) return [];
  if (qualifier !== undefined) {
    const entry = new RegExp(`as ${qualifier} from '@steppe/(.*)'`).exec(text)?.[1];
    return entry === undefined ? [] : membersOf(name, entry.replaceAll('/', '.'), reports);
  }
  const head = `(?:class|interface) ${name}\\b(?:<.*?>)?(?: extends (.*?))?(?: implements .*?)?`;
  const [, bases = '', body] = new RegExp(`${head} \\{(.*(?=\\}$)|$[^]*?^(?=\\}))`, 'm').exec(text) ?? [];
  if (body === undefined) return membersOf(new RegExp(`type ${name} = (.*);`).exec(text)?.[1] ?? '', module, reports);
  const own = Array.from(withoutBlocks(body).matchAll(MEMBER), ([, member = '', mark]) => ({
    name: member,
    isOptional: mark !== undefined,
  }));
  return [...membersOf(bases, module, reports), ...own];
}

function withoutBlocks(text: string): string {
  const shorter = text.replaceAll(/\{[^{}]*\}/g, '');
  return shorter === text ? text : withoutBlocks(shorter);
}
