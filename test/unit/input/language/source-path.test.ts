import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compiled } from './compiled.ts';

const TEMPLATE = `
Conditions:
  Large: !Equals [a, b]
Resources:
  Topic:
    Type: AWS::SNS::Topic
    Properties:
      Size: !If
        - Large
        - 100
        - 5
      Rules:
        - !If [Large, { Port: 443 }, !Ref AWS::NoValue]
        - !Ref AWS::NoValue
        - Port: 80
        - !If
          - Large
          - Port: 81
          - !If
            - Large
            - Port: 82
            - Port: 83
              Name: http
`;

const rows: readonly (readonly [path: readonly (string | number)[], line: number])[] = [
  [['Size'], 11],
  [['Rules'], 12],
  [['Rules', 0], 15],
  [['Rules', 0, 'Port'], 15],
  [['Rules', 1], 22],
  [['Rules', 1, 'Name'], 23],
  [['Rules', 1, 'Missing'], 22],
  [['Rules', 7], 12],
  [['Size', 'Fn::If', 1], 10],
];

for (const [path, line] of rows) {
  test(`F2, F27: locates ${path.join('/')} on line ${line}`, () => {
    const { locate } = compiled(TEMPLATE);
    assert.equal(locate(['Resources', 'Topic', 'Properties', ...path]).line, line);
  });
}
