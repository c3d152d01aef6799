// Turns a generated project into a CDK app that writes its templates as an assembly.

import { type Files, generateProject, type Part } from './generated-project.ts';

/** The app requires this variable, and replaces this mark in its templates with the value. */
export const OWNER = '%SHOP_OWNER%';

/** The parts are linked through exports or nesting, as the CDK links stacks. */
export function generateApp(...parts: readonly Part[]): Files {
  const { 'overcast-cfn.yml': config = '', ...files } = generateProject(...parts);
  const { stacks, images } = JSON.parse(config);
  const artifacts: Record<string, object> = {};
  const assembly: Record<string, object> = { 'manifest.json': { version: '36.0.0', artifacts } };
  const take = (path: string) => {
    const body = JSON.parse(files[path] ?? '');
    Reflect.deleteProperty(files, path);
    return body;
  };
  for (const { name } of parts) {
    const names = Object.keys(stacks).filter((one) => one.startsWith(name));
    for (const [index, stack] of names.entries()) {
      const body = take(stacks[stack].template);
      for (const tier of stack === name ? Object.keys(body.Resources) : []) {
        const file = `${name}${tier}.nested.template.json`;
        assembly[file] = take(`${name}/${tier}.json`);
        body.Resources[tier].Properties.TemplateURL = file;
      }
      const templateFile = `${stack}.template.json`;
      assembly[templateFile] = body;
      artifacts[stack] = {
        type: 'aws:cloudformation:stack',
        environment: 'aws://unknown-account/unknown-region',
        properties: { templateFile },
        dependencies: names.slice(0, index),
      };
    }
  }
  return {
    ...files,
    'overcast-cfn.yml': JSON.stringify({ images }),
    'cdk.json': '{ "app": "node app.cjs" }',
    'app.cjs': `const owner = process.env.SHOP_OWNER.trim();
      for (const [file, body] of Object.entries(${JSON.stringify(assembly)}))
        require('fs').writeFileSync(process.env.CDK_OUTDIR + '/' + file, JSON.stringify(body, null, 1).replaceAll('${OWNER}', owner));`,
  };
}
