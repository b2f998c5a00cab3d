import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { dark } from "../app/theme";
import { useStore } from "../lib/store";

interface Props {
  /** In seconds. */
  times: number[];
  series: { label: string; values: (number | null)[] }[];
  format: (value: number) => string;
  /** Puts the ticks on powers of two. */
  binary?: boolean;
}

const height = 168;
const spanSecondsMin = 60;
const powersOfTwo = Array.from({ length: 50 }, (_, i) => 2 ** i);

/** A time chart of one or two series. Its legend gives the newest values, or those under the pointer. */
export function Chart(props: Props) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const latest = useRef(props);
  latest.current = props;
  const isDark = useStore(dark);

  useEffect(() => {
    const element = box.current!;
    const chart = new uPlot(options(element, latest.current), dataOf(latest.current), element);
    const resize = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height }));
    resize.observe(element);
    plot.current = chart;
    return () => {
      resize.disconnect();
      chart.destroy();
    };
  }, [isDark]);
  useEffect(() => plot.current?.setData(dataOf(props)), [props]);

  return <div ref={box} class="chart" />;
}

const dataOf = ({ times, series }: Props): uPlot.AlignedData => [times, ...series.map(({ values }) => values)];

/** Uses the samples themselves: uPlot widens the range of a single one to years. */
function timeRange(times: ArrayLike<number>): uPlot.Range.MinMax {
  const last = times[times.length - 1] ?? Date.now() / 1000;
  return [Math.min(times[0] ?? last, last - spanSecondsMin), last];
}

function options(element: HTMLElement, { series, format, binary }: Props): uPlot.Options {
  const style = getComputedStyle(element);
  const color = (name: string) => style.getPropertyValue(name);
  const axis = { stroke: color("--muted"), font: `11px ${style.fontFamily}`, ticks: { show: false } };
  const clock = (seconds: number) => new Date(seconds * 1000).toLocaleTimeString("en-GB");
  return {
    width: element.clientWidth,
    height,
    padding: [10, 24, 0, 0],
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: { range: (chart) => timeRange(chart.data[0]) },
      y: { range: (_, _min, max) => [0, Math.max((max ?? 0) * 1.2, binary ? 1024 : 0.002)] },
    },
    axes: [
      { ...axis, size: 26, space: 110, grid: { show: false }, values: (_, ticks) => ticks.map(clock) },
      {
        ...axis,
        size: binary ? 70 : 54,
        space: 34,
        grid: { stroke: color("--line"), width: 1 },
        values: (_, ticks) => ticks.map(format),
        ...(binary && { incrs: powersOfTwo }),
      },
    ],
    series: [
      { label: "Time", class: "unseen" },
      ...series.map(({ label }, i): uPlot.Series => {
        const stroke = color(`--series-${i + 1}`);
        return {
          label,
          stroke,
          fill: stroke + "1c",
          width: 2,
          paths: uPlot.paths.spline?.(),
          points: { show: false },
          value: (chart, value, index, hovered) => {
            const shown = hovered === null ? chart.data[index]?.at(-1) : value;
            return shown === null || shown === undefined ? "–" : format(shown);
          },
        };
      }),
    ],
  };
}
