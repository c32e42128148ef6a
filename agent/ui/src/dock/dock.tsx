// The dock holds terminals and files, and stays open while the user moves between pages.
import { effect, signal, untracked } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { lacks, rightsKey } from "@/api/session";
import { Needs } from "@/components/layout";

export interface DockTab {
  title: string;
  /** The tab closes when the token loses this right. */
  right: string;
  namespace?: string;
  content: ComponentChildren;
}

const tabs = signal<(DockTab & { id: number })[]>([]);
const active = signal(0); // 0 while the dock is collapsed
let lastId = 0;

effect(() => {
  void rightsKey.value;
  tabs.value = untracked(() => tabs.value.filter((tab) => !lacks(tab.right, tab.namespace)));
});

function select(id: number): void {
  active.value = id;
}

export function openInDock(tab: DockTab): void {
  tabs.value = [...tabs.value, { ...tab, id: ++lastId }];
  select(lastId);
}

function close(id: number): void {
  tabs.value = tabs.value.filter((tab) => tab.id !== id);
  if (active.value === id) select(tabs.value.at(-1)?.id ?? 0);
}

export function Dock() {
  const [isTall, setTall] = useState(false);
  if (tabs.value.length === 0) return null;
  return (
    <section class={isTall ? "dock tall" : "dock"} aria-label="Dock">
      <div class="dock-tabs">
        {tabs.value.map(({ id, title }) => (
          <span key={id}>
            <button
              type="button"
              aria-expanded={id === active.value}
              onClick={() => select(id === active.value ? 0 : id)}
            >
              {title}
            </button>
            <button type="button" aria-label={`Close ${title}`} onClick={() => close(id)}>
              ×
            </button>
          </span>
        ))}
        <button type="button" class="total" onClick={() => setTall(!isTall)}>
          {isTall ? "Smaller" : "Larger"}
        </button>
      </div>
      {tabs.value.map(({ id, right, namespace, content }) => (
        <div key={id} class="dock-content" hidden={id !== active.value}>
          <Needs right={right} namespace={namespace}>
            {content}
          </Needs>
        </div>
      ))}
    </section>
  );
}
