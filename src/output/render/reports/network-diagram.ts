import type { NetworkHop } from '../../../base/common/index.ts';
import type { FindingResult, ResultDocument } from '../../result/index.ts';
import { getResourceName } from '../constructs.ts';
import { escapeMarkup } from './markup.ts';

const LABELS: { readonly [Kind in NetworkHop['kind']]: string } = {
  task: 'Task',
  instance: 'Container instance',
  'load-balancer': 'Load balancer',
  subnet: 'Subnet',
  'route-table': 'Route table',
  'network-acl': 'Network ACL',
  gateway: 'Gateway',
  'vpc-endpoint': 'VPC endpoint',
  dns: 'DNS',
  'security-group': 'Security group',
  destination: 'Destination',
};

/** The diagram is an ordered list, so it wraps on a phone and a screen reader reads it in order. */
export const DIAGRAM_STYLE = `
.path { display: flex; gap: 1.5rem; list-style: none; margin: .75rem 0; padding: 0; font-size: 13px; line-height: 1.35; }
.path > li { position: relative; flex: 1 1 0; max-width: 13rem; padding: .4rem .5rem; border: 1px solid #888;
  border-radius: 6px; overflow-wrap: anywhere; }
.path > li > * { display: block; }
.path > li + li::before { content: "→" / ""; position: absolute; right: 100%; top: calc(50% - .7em); width: 1.6rem; text-align: center; }
.path > .blocked { border: 2px solid var(--bad); background: color-mix(in srgb, var(--bad) 8%, Canvas); }
.path strong { color: var(--bad); margin-top: .2rem; }
.path > .blocked ~ :not(.blocked) { border-style: dashed; }
@media (max-width: 48rem) { .path { flex-direction: column; } .path > li { flex: none; max-width: none; }
  .path > li + li::before { content: "↓" / ""; inset: auto 0 100% 0; width: auto; line-height: 1.5rem; } }`;

/** Draws the hops of a network finding. Returns an empty string for other findings. */
export function renderNetworkDiagram(
  { networkPath, stackName, locatedIn = stackName }: FindingResult,
  { stacks }: ResultDocument,
): string {
  if (networkPath === undefined) return '';
  const toName = (id: string) => {
    const [logicalId, owner = locatedIn] = id.split('/').reverse();
    const resource = stacks
      .find((stack) => stack.stackName === owner)
      ?.resources.find((entry) => entry.logicalId === logicalId);
    if (resource === undefined) return id;
    return `${owner === stackName ? '' : `${owner}/`}${getResourceName(resource)}`;
  };
  // A subnet without an association uses the main route table, which is no resource.
  const shown = networkPath.filter(
    ({ kind, names, problem }) => kind !== 'route-table' || names.length > 0 || problem,
  );
  const hops = shown.map(({ kind, names, problem }) => {
    const lines = [
      `<b>${LABELS[kind]}</b>`,
      ...names.map((id) => `<span>${escapeMarkup(toName(id)).replaceAll('/', '/<wbr>')}</span>`),
    ];
    if (problem === undefined) return `<li>${lines.join(' ')}</li>`;
    const mark = '<span role="img" aria-label="Blocked:">✗</span>';
    return `<li class="blocked">${lines.join(' ')} <strong>${mark} ${escapeMarkup(problem)}</strong></li>`;
  });
  return `<ol class="path" aria-label="Network path">${hops.join('')}</ol>`;
}
