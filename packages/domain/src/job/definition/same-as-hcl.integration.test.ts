import { expect, test } from '@jest/globals';
import { formatGoDuration } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import { parseJobFile } from '../file/parse-job-file.js';
import { checkJob } from '../source-check/check-job.js';
import { vectorsWith } from '../testing/job-vectors.js';
import { defineJob } from './define-job.js';
import type { JobDefinition } from './generated/job-definition.js';
import { jobType } from './job-type.js';
import type { ValueType } from './value-type.js';

/** Rewrites parsed HCL as an author would write it. */
function toDefinition(type: ValueType, value: unknown): unknown {
  if (type.kind === 'duration') return formatGoDuration(BigInt(value as number));
  if (typeof value === 'bigint') return Number(value);
  if (type.kind === 'list' && Array.isArray(value)) return value.map((item) => toDefinition(type.of, item));
  if (!isObject(value) || !(type.kind === 'map' || type.kind === 'block')) return value;
  const entries = Object.entries(value).flatMap(([name, item]) => {
    const inner = type.kind === 'map' ? type.of : type.fields[name];
    const isOmitted = (item === null && type.kind === 'block') || (item === '' && inner?.kind === 'choice');
    return inner === undefined || isOmitted ? [] : [[name, toDefinition(inner, item)]];
  });
  return Object.fromEntries(entries);
}

const valid = vectorsWith('json').flatMap(({ name, source, variables, isApiForm }) => {
  const { job, errors } = checkJob(source, { variables, hasVault: true });
  if (isApiForm || job === undefined || errors.length > 0) return [];
  // defineJob refuses what servers drop.
  if (name === 'group-volume-unknown-type-dropped') return [];
  return [{ name, job, parsed: parseJobFile(source, { variables }).job }];
});

test('there are many recorded jobs', () => {
  expect(valid.length).toBeGreaterThan(100);
});

test.each(valid)('$name is the same job as a definition', ({ job, parsed }) => {
  // Recorded jobs use `config` for arbitrary expressions.
  const names = job.taskGroups.flatMap(({ tasks }) => tasks.map(({ driver }) => driver));
  const drivers = Object.fromEntries(names.map((name) => [name, true] as const));
  expect(checkJob(defineJob(toDefinition(jobType(), parsed) as JobDefinition, { drivers })).job).toEqual(job);
});

test('omitted fields get the defaults that they have in HCL', () => {
  const hcl = `job "j" {
    type = "batch"
    periodic { crons = ["@daily"] }
    constraint {
      attribute = "\${node.class}"
      value = "a"
    }
    group "g" {
      scaling { max = 3 }
      volume "data" {
        type = "host"
        source = "data"
      }
      task "t" {
        driver = "exec"
        config { command = "a" }
        vault {}
        identity { env = true }
        artifact { source = "https://example.com/a" }
        template {
          data = "a"
          destination = "local/a"
          change_mode = "script"
          change_script { command = "a" }
        }
      }
    }
  }`;
  const job = defineJob({
    ID: 'j',
    Type: 'batch',
    Periodic: { Specs: ['@daily'] },
    Constraints: [{ LTarget: '${node.class}', RTarget: 'a' }],
    TaskGroups: [
      {
        Name: 'g',
        Scaling: { Max: 3 },
        Volumes: { data: { Type: 'host', Source: 'data' } },
        Tasks: [
          {
            Name: 't',
            Driver: 'exec',
            Config: { command: 'a' },
            Vault: {},
            Identity: { Env: true },
            Artifacts: [{ GetterSource: 'https://example.com/a' }],
            Templates: [
              { EmbeddedTmpl: 'a', DestPath: 'local/a', ChangeMode: 'script', ChangeScript: { Command: 'a' } },
            ],
          },
        ],
      },
    ],
  });
  const checked = checkJob(job, { hasVault: true });
  expect(checked.errors).toEqual([]);
  expect(checked.job).toEqual(checkJob(hcl).job);
});
