// Formats numbers, times and commands.

export const number = (value: number): string => String(value).replace(/\B(?=(\d{3})+$)/g, ",");
export const counted = (count: number, noun: string): string => `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
export const shortId = (id: string): string => id.slice(0, 8);
export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
export const sum = (values: number[]): number => values.reduce((a, b) => a + b, 0);

function scaled(value: number, step: number, units: string[]): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / Math.log2(step)), units.length - 1);
  const amount = value / step ** power;
  return `${Number(amount.toFixed(amount < 10 ? 1 : 0))} ${units[power]}`;
}

export const bytes = (count: number): string => scaled(count, 1024, ["B", "KiB", "MiB", "GiB", "TiB", "PiB"]);
export const mebibytes = (count: number): string => bytes(count * 2 ** 20);
export const megahertz = (count: number): string => scaled(count, 1000, ["MHz", "GHz", "THz"]);

export function duration(milliseconds: number): string {
  const seconds = Math.floor(Math.abs(milliseconds) / 1000);
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} days`;
}

/** Converts Unix nanoseconds or an RFC 3339 time. An unset time becomes 0. */
export const milliseconds = (time: number | string | null): number =>
  Math.max(typeof time === "string" ? Date.parse(time) : (time ?? 0) / 1e6, 0);

/** Quotes a word for a POSIX shell. */
export const shellWord = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

/** Drops the fractions of seconds from durations such as 8m1.292736405s. */
export const withWholeSeconds = (text: string): string => text.replace(/(\d)\.\d{4,}s\b/g, "$1s");
