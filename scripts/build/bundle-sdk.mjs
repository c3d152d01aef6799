import { existsSync, readFileSync } from 'node:fs';
import { build, transform } from 'esbuild';

/**
 * Bundles the parts of the AWS SDK that `src/base/sdk/services.ts` lists. As dependencies, the clients
 * would take 80 MB, and their own dependencies would move on to releases that need a later Node.js.
 */
export async function bundleSdk() {
  const modules = new Map();
  const load = (name, contents) => {
    modules.set(`part:${name}`, contents);
    return `() => require('part:${name}')`;
  };
  const services = Object.entries(await readServices());
  const clients = services
    .filter(([, { reads }]) => reads.length > 0)
    .map(([name, service]) => `"${name}": ${load(`${name}-client`, formatClient(service))}`);
  const schemas = services
    .filter(([, { served }]) => served)
    .map(([name, service]) => `${name}: ${load(`${name}-schemas`, formatSchemas(service))}`);
  const { metafile } = await build({
    stdin: {
      contents: `module.exports = {
        clients: { ${clients} },
        schemas: { ${schemas} },
        config: ${load('config', "export { getProfileName, loadSharedConfigFiles } from '@smithy/core/config';")},
        credentials: ${load('credentials', "export { defaultProvider } from '@aws-sdk/credential-provider-node';")},
        http: ${load('http', "export { NodeHttpHandler } from '@smithy/node-http-handler';")},
        protocols: ${load('protocols', "export * from '@aws-sdk/core/protocols';")},
        schema: ${load('schema', "export * from '@smithy/core/schema';")},
      };`,
      resolveDir: '.',
    },
    outfile: 'dist/sdk/index.cjs',
    bundle: true,
    format: 'cjs',
    platform: 'node',
    target: 'node26',
    mainFields: ['module', 'main'],
    conditions: ['module'],
    supported: { 'dynamic-import': false },
    minifySyntax: true,
    minifyWhitespace: true,
    metafile: true,
    // Users cannot act on the warning about later SDK releases, because this release is fixed.
    define: { 'process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED': '"true"' },
    plugins: [provideModules(modules)],
  });
  return metafile;
}

async function readServices() {
  const { code } = await transform(readFileSync('src/base/sdk/services.ts'), { loader: 'ts' });
  return (await import(`data:text/javascript,${encodeURIComponent(code)}`)).SDK_SERVICES;
}

/** Imports single files, because a package's index would pull in every command. */
function formatClient({ package: name, client, reads }) {
  const root = `./node_modules/@aws-sdk/client-${name}/dist-es`;
  const paged = reads.filter((read) => existsSync(`${root}/pagination/${read}Paginator.js`));
  return [
    `export { ${client} as Client } from '${root}/${client}.js';`,
    ...reads.map((read) => `import { ${read}Command } from '${root}/commands/${read}Command.js';`),
    ...paged.map(
      (read) => `import { paginate${read} } from '${root}/pagination/${read}Paginator.js';`,
    ),
    `export const commands = { ${reads.map((read) => `${read}: ${read}Command`)} };`,
    `export const paginators = { ${paged.map((read) => `${read}: paginate${read}`)} };`,
  ].join('\n');
}

function formatSchemas({ package: name, served }) {
  const root = `./node_modules/@aws-sdk/client-${name}/dist-es`;
  // A client does not export its protocol settings.
  const config = readFileSync(`${root}/runtimeConfig.shared.js`, 'utf8');
  const read = (pattern) => {
    const value = pattern.exec(config)?.[1];
    if (value === undefined) throw new Error(`The client ${name} has no setting ${pattern}`);
    return value;
  };
  const protocol = {
    name: read(/config\?\.protocol \?\? (?:Aws|S3)(\w+)Protocol/),
    version: read(/ version: "(.+)"/),
    target: read(/serviceTarget: "(.+)"/),
    xmlNamespace: /xmlNamespace: "(.+)"/.exec(config)?.[1] ?? '',
  };
  const names = Array.isArray(served) ? `{ ${served.map((operation) => `${operation}$`)} }` : '*';
  return `export ${names} from '${root}/schemas/schemas_0.js';
    export const protocol = ${JSON.stringify(protocol)};`;
}

function provideModules(modules) {
  return {
    name: 'parts',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^part:/ }, ({ path }) => ({ path, namespace: 'part' }));
      onLoad({ filter: /.*/, namespace: 'part' }, ({ path }) => ({
        contents: modules.get(path),
        resolveDir: '.',
      }));
    },
  };
}
