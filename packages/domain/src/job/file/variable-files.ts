import {
  parseBody,
  parseJsonBody,
  Scope,
  SourceText,
  type Block,
  type Diagnostic,
  type SourceRange,
  type Value,
} from '@steppe/hcl';
import { typeSpanOf } from '@steppe/hcl/internal';
import { shorten } from '@steppe/values';
import { rangeOf, type FileContext } from './file-context.js';
import { isJsonSource } from './job-source.js';

/** A file with values of variables. */
export interface VariableFile {
  /** Name in errors. */
  readonly name: string;
  readonly text: string;
}

/** A variable file has invalid syntax. No further input is then read. */
export class UnreadableVariableFile extends Error {
  readonly diagnostics: readonly Diagnostic[];

  constructor(diagnostics: readonly Diagnostic[]) {
    super('a variable file cannot be read');
    this.diagnostics = diagnostics;
  }
}

export interface FileValue {
  readonly value: Value;
  readonly range: SourceRange;
}

/** The values in variable files by name; later files take precedence. @throws {@link UnreadableVariableFile} */
export function readFileValues(files: readonly VariableFile[], context: FileContext): ReadonlyMap<string, FileValue> {
  const found = new Map<string, FileValue>();
  const parsed = files.map(({ name, text }) => parseVariableFile(new SourceText(name, text)));
  for (const { body } of parsed) {
    for (const block of body.blocks) reportBlock(block, body.source, context);
    const evaluator = context.createConstantEvaluator(body.source);
    for (const { name, value } of body.attributes) {
      found.set(name, { value: evaluator.evaluate(value, new Scope()), range: rangeOf(body.source, value) });
    }
    context.diagnostics.push(...evaluator.takeDiagnostics());
  }
  return found;
}

function parseVariableFile(source: SourceText): ReturnType<typeof parseBody> {
  const parsed = isJsonSource(source.text)
    ? parseJsonBody(source, { each: { read: (value) => value } })
    : parseBody(source);
  if (parsed.diagnostics.length > 0) throw new UnreadableVariableFile(parsed.diagnostics);
  return parsed;
}

function reportBlock(block: Block, source: SourceText, context: FileContext): void {
  const { type, labels } = block;
  const range = rangeOf(source, typeSpanOf(block));
  if (type !== 'variable') {
    context.report(range, 'Unsupported block type', `Blocks of type ${JSON.stringify(type)} are not expected here.`);
    return;
  }
  const name = labels[0]?.text ?? '';
  const detail = `A .var file is used to assign values to variables that have already been declared in job files, not to declare new variables. To declare variable ${JSON.stringify(name)}, place this block in one of your job files\n\nTo set a value for this variable in ${source.name}, use the definition syntax instead:\n    ${shorten(name)} = <value>`;
  context.report(range, 'Variable declaration in a .var file', detail);
}
