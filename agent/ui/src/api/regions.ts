// The regions of the federation, including those that do not answer.
import { signal } from "@preact/signals";
import { get } from "./http";
import { selectedRegion, settings } from "./settings";

const joined = signal<string[]>([]);

export const regions = (): string[] => [...new Set([...joined.value, settings.Region, selectedRegion()])].sort();

/** After an error, the list holds only the agent's region and the selected one. */
export async function loadRegions(): Promise<void> {
  joined.value = settings.Regions ?? (await get<string[]>("/v1/regions?all=true").catch(() => []));
}
