import { formatElapsed } from '../time-text.ts';
import { buildLanes, type TimelineBar, type TimelineLane } from './lanes.ts';
import { escapeMarkup } from './markup.ts';
import type { StackOutline } from './outline.ts';
import { createTimeAxis, type TimeAxis } from './time-axis.ts';

const ZOOMS = [1, 3, 10, 30];

const LEGEND: { readonly [Tone in TimelineBar['tone']]: string } = {
  good: 'Complete or healthy',
  busy: 'In progress or not healthy yet',
  bad: 'Failed',
  back: 'Stopping, deleting or rolling back',
  skipped: 'Retries that were not simulated',
};

/** A bar's tooltip appears at the bottom of the window on hover or focus. */
export const TIMELINE_STYLE = `
.timeline { --zoom: 1; --name: 18rem; margin: 1rem 0; font: 13px/1.4 system-ui, sans-serif; }
${ZOOMS.map((zoom) => `.timeline:has([value="${zoom}"]:checked) { --zoom: ${zoom}; }`).join('\n')}
.timeline fieldset { border: 0; padding: 0; margin: 0 0 .5rem; }
.timeline legend { float: left; padding: 0 .5rem 0 0; }
.scroll { overflow-x: auto; }
.lane { display: flex; width: calc(var(--name) + (100% - var(--name)) * var(--zoom)); border-top: 1px solid #8883; }
.name { flex: none; width: var(--name); box-sizing: border-box; position: sticky; left: 0; z-index: 2; background: Canvas;
  overflow: hidden; text-overflow: ellipsis; white-space: nowrap; padding: 2px .5rem 2px calc(var(--depth) * .75rem); }
summary.lane > .name::before { content: "▸ " / ""; } [open] > summary.lane > .name::before { content: "▾ " / ""; }
summary.lane:focus-visible > .name { outline: 2px solid; outline-offset: -2px; }
.track { position: relative; flex: 1; margin-right: 4rem; min-height: 1.4em; }
.track > * { position: absolute; }
.track > small { white-space: nowrap; color: GrayText; }
.bar { top: 3px; bottom: 3px; min-width: 4px; box-sizing: border-box; }
.bar, .key { border-radius: 2px; background: #8889; }
:is(.bar, .key).good { background: var(--good); } :is(.bar, .key).bad { background: var(--bad); } :is(.bar, .key).back { background: var(--warn); }
:is(.bar, .key).skipped { background: repeating-linear-gradient(135deg, var(--bad) 0 2px, Canvas 2px 6px); }
.bar.bad, .bar.skipped { z-index: 1; }
.keys { display: flex; flex-wrap: wrap; gap: .25rem 1rem; list-style: none; margin: 0 0 .5rem; padding: 0; }
.key { display: inline-block; width: 1.5em; height: .9em; margin-right: .35em; vertical-align: -.1em; }
.bar:is(:hover, :focus) { outline: 2px solid CanvasText; z-index: 2; }
.bar:is(:hover, :focus)::after { content: attr(aria-label); white-space: pre-wrap; overflow-wrap: anywhere;
  position: fixed; inset: auto 0 0 0; padding: .75rem 1rem; border-top: 2px solid; z-index: 3;
  font: 14px/1.5 ui-monospace, monospace; background: Canvas; color: CanvasText; }
@media (max-width: 40rem) { .timeline { --name: 8rem; }
  .timeline:has([value="1"]:checked) small:not(:first-child, :last-child) { display: none; } }
@media print { .timeline { --zoom: 1 !important; } .timeline fieldset { display: none; }
  .bar, .key { print-color-adjust: exact; } details::details-content { content-visibility: visible; } }`;

/** @param index - distinguishes the timelines on a page */
export function renderTimeline(outline: StackOutline, index: number): string {
  const { stack } = outline;
  const lanes = buildLanes(outline);
  const bars = lanes.flatMap((lane) => lane.members ?? lane).flatMap((lane) => lane.bars);
  const instants = bars.flatMap(({ from, to }) => [from, to]);
  const [first] = stack.events;
  if (first === undefined) return '';
  const axis = createTimeAxis(instants);
  const zooms = ZOOMS.map(
    (zoom) =>
      `<label><input type="radio" name="zoom-${index}" value="${zoom}"${zoom === 1 ? ' checked' : ''}>${zoom}×</label>`,
  );
  const labels = axis.labels.map(
    ({ fraction, text }) => `<small style="left:${formatPercent(fraction)}">${text}</small>`,
  );
  const startMs = Math.min(...instants.map((at) => Date.parse(at)));
  return [
    `<section class="timeline" aria-label="Timeline of ${escapeMarkup(stack.stackName)}">`,
    `<fieldset><legend>Zoom</legend>${zooms.join(' ')}</fieldset>`,
    renderLegend(bars),
    '<div class="scroll">',
    `<div class="lane" style="--depth:0"><span class="name">Long waits are compressed</span><span class="track">${labels.join('')}</span></div>`,
    ...lanes.map((lane) => renderLane(lane, axis, startMs)),
    '</div>',
    '</section>',
  ].join('\n');
}

function renderLegend(bars: readonly TimelineBar[]): string {
  const items = Object.entries(LEGEND)
    .filter(([tone]) => bars.some((bar) => bar.tone === tone))
    .map(([tone, text]) => `<li><span class="key ${tone}"></span>${text}</li>`);
  return `<ul class="keys" aria-label="Legend">${items.join('')}</ul>`;
}

function renderLane(
  { name, depth, bars, members }: TimelineLane,
  axis: TimeAxis,
  startMs: number,
): string {
  const label = escapeMarkup(name);
  const drawn = bars.map((bar) => renderBar(bar, axis, startMs)).join('');
  const tag = members === undefined ? 'div' : 'summary';
  const lane = `<${tag} class="lane" style="--depth:${depth}"><span class="name" title="${label}">${label}</span><span class="track">${drawn}</span></${tag}>`;
  if (members === undefined) return lane;
  return `<details>${[lane, ...members.map((member) => renderLane(member, axis, startMs))].join('\n')}</details>`;
}

function renderBar({ from, to, tone, text }: TimelineBar, axis: TimeAxis, startMs: number): string {
  const [left, right] = [axis.locate(from), axis.locate(to)];
  const time = (at: string) => formatElapsed(Date.parse(at) - startMs);
  const when = from === to ? time(from) : `${time(from)} to ${time(to)}`;
  const label = escapeMarkup(`${when}  ${text}`).replaceAll('\n', '&#10;');
  return `<span class="bar ${tone}" role="img" tabindex="0" style="left:${formatPercent(left)};width:${formatPercent(right - left)}" aria-label="${label}"></span>`;
}

function formatPercent(fraction: number): string {
  return `${Math.round(fraction * 10_000) / 100}%`;
}
