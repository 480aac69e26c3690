import GithubSlugger from 'github-slugger';
import { marked } from 'marked';
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

const SKIPPED = new Set(['node_modules', 'dist', '.git', '.cache', '.temp', '.turbo', 'tarballs']);

interface Sample {
  readonly language: string;
  readonly text: string;
}

export interface Document {
  /** Relative to the repository. */
  readonly path: string;
  /** Targets of links and images. */
  readonly links: readonly string[];
  /** The anchors that GitHub gives to the headings. */
  readonly anchors: ReadonlySet<string>;
  readonly samples: readonly Sample[];
}

const markdownIn = (directory: string): readonly string[] =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) return SKIPPED.has(entry.name) ? [] : markdownIn(join(directory, entry.name));
    return entry.name.endsWith('.md') ? [join(directory, entry.name)] : [];
  });

function readDocument(path: string): Document {
  const slugger = new GithubSlugger();
  const links: string[] = [];
  const anchors = new Set<string>();
  const samples: Sample[] = [];
  void marked.walkTokens(marked.lexer(readFileSync(path, 'utf8')), (token) => {
    if (token.type === 'link' || token.type === 'image') links.push(String(token.href));
    if (token.type === 'heading') anchors.add(slugger.slug(String(token.text)));
    if (token.type === 'code') samples.push({ language: String(token.lang ?? ''), text: String(token.text) });
  });
  return { path: relative(root, path), links, anchors, samples };
}

/** Every Markdown file of the repository. */
export const DOCUMENTS: readonly Document[] = markdownIn(root).map(readDocument);
