// Lists the keyboard shortcuts.
import { settings } from "@/api/settings";
import { Grid } from "@/components/layout";
import { Modal } from "@/components/modal";
import { ExternalLink } from "@/components/values";
import { show } from "./keys";

const KEYS = {
  "Ctrl K": "Find any object, page or action; a colon does the same",
  "/": "Filter the list, or search the logs",
  j: "Go to the next row",
  k: "Go to the previous row",
  Enter: "Open the row",
  x: "Mark the row",
  l: "Show the logs",
  s: "Open a shell",
  Esc: "Close a dialog or the details",
  "Shift Esc": "Leave the terminal",
};

export const Help = () => (
  <Modal label="Keys" onClose={() => show("")}>
    <div class="stack">
      <h2>Keys</h2>
      <Grid
        head={["Key", "Effect"]}
        rows={Object.entries(KEYS).map(([key, effect]) => [<kbd key={key}>{key}</kbd>, effect])}
      />
      <div class="line">
        <p class="muted">
          Drover {settings.Release} ·{" "}
          <ExternalLink url={document.querySelector<HTMLLinkElement>("link[rel=license]")?.href ?? ""}>
            Licences
          </ExternalLink>
        </p>
        <button type="button" autofocus onClick={() => show("")}>
          Close
        </button>
      </div>
    </div>
  </Modal>
);
