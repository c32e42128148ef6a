// Shows work that is held back, with the command that releases it.
import type { Wait } from "@schema";
import { useState } from "preact/hooks";
import { shellWord } from "@/lib/format";
import { allocationLink, jobLink } from "@/lib/links";
import { link, type Params, param } from "@/lib/router";
import { Code, Panel } from "./layout";
import { Time } from "./values";

const SHOWN_WAITS_MAX = 5;

export const waitSentence = ({ Subject, Reason }: Wait): string =>
  `${Subject}${Reason.startsWith("waits ") ? "" : ":"} ${Reason}`;

/** The servers' command names no region. */
function commandOf({ Command }: Wait): string {
  const region = param("region");
  return region ? `(export NOMAD_REGION=${shellWord(region)}; ${Command})` : Command;
}

/** Without HTTPS a page has no access to the clipboard, but it may copy the selection. */
async function copyText(element: Element): Promise<boolean> {
  getSelection()?.selectAllChildren(element);
  try {
    await navigator.clipboard.writeText(element.textContent ?? "");
    return true;
  } catch {
    return document.execCommand("copy");
  }
}

export function WaitDetails({ wait }: { wait: Wait }) {
  const [copied, setCopied] = useState("");
  const command = commandOf(wait);
  async function copy(button: HTMLElement) {
    const code = button.previousElementSibling;
    if (code && (await copyText(code))) setCopied(command);
  }
  return (
    <div class="wait">
      <p class="muted">
        The wait began <Time at={wait.Since} />, and{" "}
        {wait.Until > 0 ? (
          <>
            ends <Time at={wait.Until} /> at the latest
          </>
        ) : (
          "has no time limit"
        )}
        . This command {wait.Effect}:
      </p>
      <div class="command">
        <Code>{command}</Code>
        <button type="button" onClick={(event) => copy(event.currentTarget)}>
          {copied === command ? "Copied" : "Copy"}
        </button>
      </div>
    </div>
  );
}

export const WaitLink = ({ wait }: { wait: Wait }) =>
  wait.AllocationID ? (
    <a href={allocationLink(wait.AllocationID)}>Allocation</a>
  ) : (
    <a href={jobLink(wait.Namespace, wait.JobID)}>Job</a>
  );

/** `scope` holds the parameters of the page that lists all of them. */
export function WaitsPanel({ waits = [], scope }: { waits?: Wait[]; scope: Params }) {
  if (waits.length === 0) return null;
  // Many waits of one kind must not hide another kind.
  const firsts = waits.filter((wait, i) => waits.findIndex((one) => one.Kind === wait.Kind) === i);
  const shown = [...new Set([...firsts, ...waits])].slice(0, SHOWN_WAITS_MAX);
  return (
    <Panel
      title="Waits"
      tools={<a href={link("waits", scope)}>{shown.length < waits.length ? "More" : "All"} waits</a>}
    >
      <ul class="lines">
        {shown.map((wait) => (
          <li key={wait.ID}>
            <div class="waiter">
              <div class="line">
                <b>{waitSentence(wait)}</b>
                <WaitLink wait={wait} />
              </div>
              <WaitDetails wait={wait} />
            </div>
          </li>
        ))}
      </ul>
    </Panel>
  );
}
