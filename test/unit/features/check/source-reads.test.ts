import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeNeed } from '../../../../src/features/check/open/app-inputs/source-reads.ts';

const SOURCES = {
  required: [
    'if (!process.env.ZONE) throw new Error("no");',
    'if (\n  !process.env.A ||\n  !process.env.ZONE ||\n  !process.env.B\n) {\n  throw new Error("no");\n}',
    'const {\n  A,\n  ZONE,\n} = process.env;\nif (!A || !ZONE) {\n  throw new Error("no");\n}',
    'const zone = process.env.ZONE?.trim();\nif (!zone) throw new Error("no");',
    'const zone = app.node.tryGetContext("ZONE") as string | undefined;\nif (!zone) throw 1;',
    'if (!app.node.tryGetContext("ZONE")) throw 1;',
    'zone: process.env.ZONE!,',
    'requireEnv("FIRST", "the first one");\nrequireEnv("ZONE", "the hosted zone");',
    'function toCount(key: string): number {\n  return +mustGet(key);\n}\ntoCount("ZONE");',
    'const names = [\n  "FIRST",\n  "ZONE",\n];',
    'zone = os.getenv("ZONE")\nif zone is None:\n    print("no")\n    sys.exit(1)',
    'if not os.environ.get("A") or not os.environ.get("ZONE"):\n    raise ValueError()',
    'zone := os.Getenv("ZONE")\nif zone == "" {\n  panic("no")\n}',
  ],
  optional: [
    'if (process.env.ZONE) throw new Error("removed");',
    'if (usesTls && !process.env.ZONE) throw new Error("no");',
    'const { ZONE = "a" } = process.env;\nif (!ZONE) throw 1;',
    'const zone = node.tryGetContext("ZONE") ?? process.env.OTHER;\nif (!zone) throw 1;',
    'if (!process.env.ZONE) return;\nthrow 1;',
    'if (!process.env.ZONE) console.warn("missing");',
    'process.env.ZONE ? process.env.ZONE.trim() : undefined',
    'read("FIRST", true);\nread("ZONE", false);',
    'zone = os.environ["ZONE"] if "ZONE" in os.environ else None',
    'const zone = process.env.ZONE ?? failoverZone;',
    'const zone = process.env.ZONE || "";',
    'const zone = os.environ.get("ZONE", "")',
  ],
  unknown: ['zone: process.env.ZONE,', '// if (!process.env.ZONE) throw 1;'],
};

for (const [need, sources] of Object.entries(SOURCES)) {
  test(`the source shows that the need for an input is ${need}`, () => {
    const proven = [{ kind: 'variable', name: 'FIRST' }] as const;
    assert.deepEqual(
      sources.filter((source) => judgeNeed('ZONE', source, proven) !== need),
      [],
    );
  });
}
