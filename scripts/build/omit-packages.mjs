/**
 * Omits unused dependencies: dockerode's SSH and BuildKit support (four fifths of its load time)
 * and commander's support for executable subcommands. Also omits the debug log of the proxy agents,
 * which would print credentials when `DEBUG` is set, and the MCP SDK's own copy of Ajv, which
 * validates only the answers to forms. The server sends no forms.
 */
export function omitPackages() {
  return {
    name: 'leave-out',
    setup({ onResolve, onLoad }) {
      const omit = ({ path }) => ({ path, namespace: 'left-out' });
      onResolve({ filter: /^(ssh2|@grpc\/grpc-js|@grpc\/proto-loader)$/ }, omit);
      onResolve({ filter: /^node:child_process$/ }, (request) =>
        /[/\\]commander[/\\]/.test(request.importer) ? omit(request) : undefined,
      );
      onResolve({ filter: /^debug$/ }, ({ path, importer }) =>
        /[/\\]https?-proxy-agent[/\\]/.test(importer) ? { path, namespace: 'silent' } : undefined,
      );
      onResolve({ filter: /^@modelcontextprotocol\/server\/_shims$/ }, ({ path }) => ({
        path,
        namespace: 'no-ajv',
      }));
      onLoad({ filter: /.*/, namespace: 'no-ajv' }, () => ({
        contents:
          'export const { process } = globalThis; export class DefaultJsonSchemaValidator {}',
      }));
      onLoad({ filter: /.*/, namespace: 'silent' }, () => ({
        contents: 'export default () => () => {};',
      }));
      onLoad({ filter: /.*/, namespace: 'left-out' }, () => ({ contents: '', loader: 'js' }));
    },
  };
}
