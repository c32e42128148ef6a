// The navigation, with the selected region and namespace, and who is signed in.
import { useState } from "preact/hooks";
import { token } from "@/api/http";
import { SIGN_IN_PATH } from "@/api/login";
import { regions } from "@/api/regions";
import { namespaces, session } from "@/api/session";
import { selectedRegion, settings } from "@/api/settings";
import { transport } from "@/api/subscriptions";
import { ParamSelect } from "@/components/inputs";
import { ExternalLink, State } from "@/components/values";
import { address, link, navigate } from "@/lib/router";
import { show } from "./keys";
import { SECTIONS } from "./sections";

function Footer() {
  const { rights, error } = session.value;
  const { Consul, Vault } = settings;
  return (
    <div class="footer">
      {Consul.BaseUIURL && <ExternalLink url={Consul.BaseUIURL}>Consul ↗</ExternalLink>}
      {Vault.BaseUIURL && <ExternalLink url={Vault.BaseUIURL}>Vault ↗</ExternalLink>}
      {rights?.ACLEnabled && <a href={link(SIGN_IN_PATH)}>{token.value ? `Signed in: ${rights.Name}` : "Sign in"}</a>}
      <button type="button" class="link" onClick={() => show("help")}>
        Keys <kbd>?</kbd>
      </button>
      <span class="muted">
        {rights && (
          <>
            <State is={error ? "disconnected" : "alive"}>{error ? "outdated" : transport.value}</State> ·{" "}
          </>
        )}
        {selectedRegion()}
      </span>
    </div>
  );
}

/** An object of one region rarely exists in another, so the switch leads to the section's list. */
function RegionSelect({ section }: { section?: string }) {
  const path = SECTIONS.flat().find((one) => [one.path, one.also].includes(section))?.path ?? "";
  return (
    <select
      aria-label="Selected region"
      value={selectedRegion()}
      onChange={(event) => navigate(link(path, { region: event.currentTarget.value }))}
    >
      {regions().map((name) => (
        <option key={name} value={name}>
          Region {name}
        </option>
      ))}
    </select>
  );
}

export function Sidebar() {
  const [openedAt, setOpenedAt] = useState<object | null>(null); // any navigation closes a phone's menu
  const isOpen = openedAt === address.value;
  const [current] = address.value.path.split("/");
  const { Text, BackgroundColor, TextColor } = settings.Label;
  return (
    <header class={isOpen ? "sidebar open" : "sidebar"}>
      <button type="button" class="skip" onClick={() => document.querySelector("main")?.focus()}>
        Skip to the content
      </button>
      <a class="brand" href={link("")}>
        Drover
      </a>
      {Text && (
        <span class="label" style={{ backgroundColor: BackgroundColor, color: TextColor }}>
          {Text}
        </span>
      )}
      <button type="button" class="find" onClick={() => show("palette")}>
        Find <kbd>Ctrl K</kbd>
      </button>
      <button
        type="button"
        class="menu"
        aria-expanded={isOpen}
        onClick={() => setOpenedAt(isOpen ? null : address.value)}
      >
        Menu
      </button>
      <nav aria-label="Sections">
        {regions().length > 1 && <RegionSelect section={current} />}
        {namespaces().length > 1 && (
          <ParamSelect
            name="namespace"
            label="Selected namespace"
            options={[["", "All namespaces"], ...namespaces().map((name) => [name])]}
          />
        )}
        {SECTIONS.map((sections, i) => (
          <div key={i} class="sections">
            {sections.map(({ title, path, also }) => (
              <a key={path} href={link(path)} aria-current={[path, also].includes(current) ? "page" : undefined}>
                {title}
              </a>
            ))}
          </div>
        ))}
        <Footer />
      </nav>
    </header>
  );
}
