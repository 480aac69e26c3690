import { expect, test } from '@jest/globals';
import { formatDiagnostic } from '@steppe/hcl';
import { parseJobFile } from './parse-job-file.js';

const SCRIPT = `job "x" {
  group "g" {
    task "t" {
      driver = "raw_exec"
      config {
        command = "bash"
        args    = ["-c", <<EOF
echo \${var.a}
EOF
        ]
      }
    }
  }
}
`;

const warnings = (text: string): readonly string[] =>
  parseJobFile(`variables { a = 1 }\n${text}`).diagnostics.map(formatDiagnostic);

test('warns of a script with Windows line endings, which will not run', () => {
  expect(warnings(SCRIPT)).toEqual([]);
  expect(warnings(SCRIPT.replaceAll('\n', '\r\n'))).toEqual([
    expect.stringMatching(/^input\.hcl:8,26-31: Windows line endings; .*save the file with LF line endings\.$/),
  ]);
});

test('warns of an unknown reference', () => {
  expect(warnings(SCRIPT.replace('var.a', 'vars.a'))).toEqual([
    expect.stringContaining('Unknown reference; ${vars.a} is not interpolated'),
  ]);
});
