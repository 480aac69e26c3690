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

test('knows the variables that a template assigns, and that of a CSI plugin', () => {
  const task = (blocks: string): string =>
    `job "j" {\ngroup "g" {\ntask "t" {\nconfig { args = ["\${CSI_ENDPOINT}", "\${NODE_ID}"] }\n${blocks}\n}\n}\n}`;
  const template = 'template {\ndata = "A=1\\nNODE_ID=2"\ndestination = "a"\nenv = true\n}';
  expect(warnings(task(''))).toHaveLength(2);
  expect(warnings(task(`${template}\ncsi_plugin { id = "a" }`))).toEqual([]);
});
