import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  hideValues,
  restoreValues,
  separateValues,
} from '../../../../src/features/migrate/index.ts';

const VALUES = 'a.private.auto.tfvars';
const wrap = (type: string, body: string) => `resource "aws_${type}" "x" {\n${body}\n}\n`;

test('each kind of free text moves to the variable file, and the rest stays', () => {
  const cases = {
    lambda_function: '  environment {\n    variables = {\n      A = "SECRET }"\n    }\n  }',
    ecs_task_definition: `  container_definitions = jsonencode([{
    command = ["run", "SECRET"]
    environment = [{
      name  = "A"
      value = "SECRET \\" ] $\${b}"
    }]
    logConfiguration = { options = { "splunk-token" = "SECRET" } }
  }])`,
    sfn_state_machine: '  definition = jsonencode({\n    Token = "SECRET"\n    Wait = -1.5\n  })',
    cloudwatch_event_target: '  input = <<-EOT\n    { SECRET\n  EOT',
    cloudfront_distribution: '  origin {\n    custom_header {\n      value = "SECRET"\n    }\n  }',
    lb_listener_rule: '  http_header {\n    values = ["SECRET"] # a comment\n  }',
    sns_topic_subscription: '  endpoint = "https://user:SECRET@example.com"',
    apprunner_service: '  start_command = "run SECRET"',
  };
  for (const [type, body] of Object.entries(cases)) {
    const text = wrap(type, `${body}\n  name = "public"`);
    const { files, mixed } = separateValues('a.tf', text);
    const { 'a.tf': configuration = '', [VALUES]: values = '' } = files;
    assert.deepEqual(mixed, [], type);
    assert.match(configuration, /name += "public"\n\}\n\nvariable /, type);
    assert.doesNotMatch(configuration, /SECRET|default/, type);
    assert.equal(values.match(/SECRET/g)?.length, text.match(/SECRET/g)?.length, type);
    assert.doesNotMatch(values, /jsonencode|public/, type);
    assert.deepEqual(separateValues('a.tf', configuration).files, {}, type);
  }
});

test('references, ARNs and paths stay, and text with a reference is reported', () => {
  const text = [
    wrap('sns_topic_subscription', '  endpoint = "arn:aws:sqs:us-east-1:123456789012:orders"'),
    wrap('lb_listener_rule', '  path_pattern {\n    values = ["/api"]\n  }'),
    wrap('rds_cluster', '  master_password = null # sensitive'),
    wrap('lambda_function', '  environment {\n    variables = { A = "b", C = aws_vpc.d.id }\n  }'),
    wrap('cloudwatch_event_target', `  input = "a $\{lower("B")}"`),
  ].join('');
  assert.deepEqual(separateValues('a.tf', text), {
    files: {},
    mixed: ['variables of aws_lambda_function.x', 'input of aws_cloudwatch_event_target.x'],
  });
});

test('a value that is added later gets its own variable, and the earlier values stay', () => {
  const text = wrap('ecs_task_definition', '  a = [{ command = ["one"] }]');
  const { files } = separateValues('a.tf', text);
  const edited = `${files['a.tf']}`.replace('}]', '}, { command = ["two"] }]');
  const again = separateValues('a.tf', edited, { previous: files[VALUES] }).files;
  assert.match(`${again[VALUES]}`, /x_command = \["one"\]\n\n\w+x_command_2 = \["two"\]\n$/);
});

test('a manifest gets its values back, also one that looks like a placeholder', () => {
  const document = {
    a: '(private value 1)',
    environment: [{ value: 'x' }, { value: 'x' }],
    b: 'c',
  };
  const { hidden, values } = hideValues(document);
  assert.doesNotMatch(JSON.stringify(hidden), /"x"/);
  assert.deepEqual(values, ['(private value 1)', 'x']);
  assert.deepEqual(restoreValues(hidden, values), document);
});
