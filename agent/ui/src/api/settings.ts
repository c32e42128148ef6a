// The agent's `ui` block, which it writes into the page.
import { param } from "@/lib/router";

interface Settings {
  Region: string;
  /** Only servers know them. */
  Regions?: string[];
  Release: string;
  Label: { Text: string; BackgroundColor: string; TextColor: string };
  Consul: { BaseUIURL: string };
  Vault: { BaseUIURL: string };
}

const encoded = document.querySelector<HTMLMetaElement>("meta[name=drover-settings]")?.content ?? "";

export const settings: Settings = JSON.parse(decodeURIComponent(encoded));
export const selectedRegion = (): string => param("region") || settings.Region;
