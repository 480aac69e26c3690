import UPlot from 'uplot';
import styles from 'uplot/dist/uPlot.min.css' with { type: 'text' };
import { formatAmount, type Resource, type TotalName } from './amounts.js';
import { apart, timeAxis, valueAxis } from './axis.js';
import { currentAmounts, dottedIndexes, type Series } from './history.js';

// The content security policy allows constructed style sheets. The layer lets the console's own rules win.
const sheet = new CSSStyleSheet();
sheet.replaceSync(`@layer uplot { ${styles} }`);
document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];

/** Sizes in CSS pixels. */
const FONT_SIZE = 11;
const LABEL_WIDTH = 56;
const CURSOR_REACH = 16;

const clock = new Intl.DateTimeFormat('en', { timeStyle: 'short', hourCycle: 'h23' });

export interface PlotData {
  /** Unix seconds. The time axis ends at the last one, because the browser's clock may be wrong. */
  readonly times: readonly number[];
  readonly series: Series;
}

/** The sample under the cursor. */
export interface Hover {
  readonly index: number;
  /** Distance from the left edge of the plot's parent, CSS pixels. */
  readonly left: number;
  readonly isInRightHalf: boolean;
}

interface PlotOptions {
  readonly resource: Resource;
  readonly totalName: TotalName;
  /** Plots with the same key share their cursor. */
  readonly cursorKey: string;
  readonly onHover: (hover: Hover | undefined) => void;
}

/** A chart of the last hour that fills its parent, and follows its size and the colour scheme. */
export class Plot {
  readonly #parent: HTMLElement;
  readonly #options: PlotOptions;
  readonly #end = new AbortController();
  readonly #size = new ResizeObserver(() => this.#chart.setSize(sizeOf(this.#parent)));
  #data: PlotData;
  #chart: UPlot;

  constructor(parent: HTMLElement, data: PlotData, options: PlotOptions) {
    this.#parent = parent;
    this.#options = options;
    this.#data = data;
    this.#chart = this.#create();
    this.#size.observe(parent);
    // A canvas keeps the colours and the font that it was drawn with.
    const recreate = (): void => {
      this.#chart.destroy();
      this.#chart = this.#create();
    };
    const { signal } = this.#end;
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', recreate, { signal });
    document.fonts.addEventListener('loadingdone', recreate, { signal });
  }

  show(data: PlotData): void {
    this.#data = data;
    this.#chart.setData(columnsOf(data));
  }

  close(): void {
    this.#end.abort();
    this.#size.disconnect();
    this.#chart.destroy();
  }

  #create(): UPlot {
    const { resource, cursorKey, onHover } = this.#options;
    const theme = themeOf(this.#parent);
    const axis = { stroke: theme.total, font: `${FONT_SIZE}px ${theme.font}`, ticks: { show: false }, gap: 6 };
    const grid = { stroke: theme.grid, width: 1 };
    const stepped = UPlot.paths.stepped?.({ align: 1 });
    const bound = { width: 1.25, points: { show: false }, ...(stepped === undefined ? {} : { paths: stepped }) };
    const options: UPlot.Options = {
      ...sizeOf(this.#parent),
      padding: [FONT_SIZE, LABEL_WIDTH, 0, 0],
      legend: { show: false },
      cursor: {
        y: false,
        drag: { x: false, y: false },
        sync: { key: cursorKey },
        points: { size: 7 },
        dataIdx: (chart, _series, index) => (isNearCursor(chart, index) ? index : null),
      },
      scales: {
        x: { range: () => timeAxis(this.#data.times) },
        y: { range: () => [0, valueAxis(resource, this.#data.series).top] },
      },
      axes: [
        {
          ...axis,
          grid: { show: false },
          ticks: { ...grid, size: 4 },
          size: 24,
          space: 52,
          incrs: [60, 120, 300, 600, 900, 1_800],
          values: (_, ticks) => ticks.map((seconds) => clock.format(seconds * 1_000)),
        },
        {
          ...axis,
          grid,
          size: LABEL_WIDTH,
          splits: () => [...valueAxis(resource, this.#data.series).ticks],
          values: (_, ticks) => ticks.map((amount) => (amount === 0 ? '0' : formatAmount(resource, amount))),
        },
      ],
      series: [
        {},
        { ...bound, stroke: theme.total },
        { ...bound, stroke: theme.reserved, dash: dashes() },
        {
          stroke: theme.used,
          fill: `color-mix(in srgb, ${theme.used} 14%, transparent)`,
          width: 1.5,
          points: { show: false, size: 5, fill: theme.used, filter: () => dottedIndexes(this.#data.series.Used) },
        },
      ],
      hooks: {
        draw: [(chart) => this.#drawGuide(chart, theme), (chart) => this.#labelBounds(chart, theme)],
        setCursor: [(chart) => onHover(hoverOf(chart))],
      },
    };
    return new UPlot(options, columnsOf(this.#data), this.#parent);
  }

  /** A faint guide at the limit, or else the reservation, to the left of a young history, whose lines are short. */
  #drawGuide(chart: UPlot, theme: Theme): void {
    const { ctx, bbox } = chart;
    const { Total, Reserved } = currentAmounts(this.#data.series);
    const amount = Total ?? Reserved ?? 0;
    if (amount === 0) return;
    const y = Math.round(chart.valToPos(amount, 'y', true)) + 0.5;
    ctx.save();
    ctx.globalAlpha = 0.4;
    ctx.lineWidth = devicePixelRatio;
    ctx.strokeStyle = Total === null ? theme.reserved : theme.total;
    ctx.setLineDash(Total === null ? dashes() : []);
    ctx.beginPath();
    ctx.moveTo(bbox.left, y);
    ctx.lineTo(chart.valToPos(this.#data.times[0] ?? 0, 'x', true), y);
    ctx.stroke();
    ctx.restore();
  }

  /** Names the lines of the total and the reservation at their ends. */
  #labelBounds(chart: UPlot, theme: Theme): void {
    const { ctx, bbox } = chart;
    const { Total, Reserved } = currentAmounts(this.#data.series);
    const [total, reserved] = [chart.valToPos(Total ?? 0, 'y', true), chart.valToPos(Reserved ?? 0, 'y', true)];
    const distance = Total === null || Reserved === null ? 0 : (FONT_SIZE + 1) * devicePixelRatio;
    const [totalY, reservedY] = apart(total, reserved, distance);
    const label = (text: string, y: number, colour: string): void => {
      ctx.fillStyle = colour;
      ctx.fillText(text, bbox.left + bbox.width + 7 * devicePixelRatio, y);
    };
    ctx.save();
    ctx.font = `${FONT_SIZE * devicePixelRatio}px ${theme.font}`;
    ctx.textAlign = 'left';
    ctx.textBaseline = 'middle';
    if (Total !== null) label(this.#options.totalName, totalY, theme.total);
    if (Reserved !== null) label('reserved', reservedY, theme.reserved);
    ctx.restore();
  }
}

type Theme = Readonly<Record<'used' | 'reserved' | 'total' | 'grid' | 'font', string>>;

function themeOf(element: HTMLElement): Theme {
  const style = getComputedStyle(element);
  return {
    used: style.getPropertyValue('--used'),
    reserved: style.getPropertyValue('--reserved'),
    total: style.getPropertyValue('--total'),
    grid: style.getPropertyValue('--line'),
    font: style.fontFamily,
  };
}

const dashes = (): number[] => [4 * devicePixelRatio, 3 * devicePixelRatio];

const sizeOf = ({ clientWidth, clientHeight }: HTMLElement): { width: number; height: number } => ({
  width: clientWidth,
  height: clientHeight,
});

/** Later series are drawn above earlier ones. */
const columnsOf = ({ times, series }: PlotData): UPlot.AlignedData => [
  [...times],
  [...series.Total],
  [...series.Reserved],
  [...series.Used],
];

/** In a young history, the nearest sample can be minutes away. */
const isNearCursor = (chart: UPlot, index: number): boolean =>
  Math.abs(chart.valToPos(chart.data[0][index] ?? 0, 'x') - (chart.cursor.left ?? 0)) <= CURSOR_REACH;

function hoverOf(chart: UPlot): Hover | undefined {
  const { idx: index, left = -1 } = chart.cursor;
  if (typeof index !== 'number' || left < 0 || !isNearCursor(chart, index)) return undefined;
  return { index, left: chart.over.offsetLeft + left, isInRightHalf: left > chart.over.clientWidth / 2 };
}
