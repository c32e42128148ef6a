// The frame around every page.
import { ActionDialog } from "@/actions/dialog";
import { rightsKey, session } from "@/api/session";
import { Dock } from "@/dock/dock";
import { now } from "@/lib/clock";
import { duration } from "@/lib/format";
import { Members } from "@/pages/servers";
import { SignInPage } from "@/pages/sign_in";
import { Help } from "./help";
import { overlay } from "./keys";
import { Palette } from "./palette";
import { CurrentPage } from "./routes";
import { Sidebar } from "./sidebar";

function Outage({ reason, since }: { reason: string; since?: number }) {
  void now.value;
  return (
    <div class="banner">
      <b role="alert">{reason}.</b> {since && `What you see is ${duration(Date.now() - since)} old.`} The page retries
      by itself.
    </div>
  );
}

function Content() {
  const { rights, error } = session.value;
  if (rights) return <CurrentPage key={rightsKey.value} />;
  if (error?.status === 403) return <SignInPage />;
  return error ? (
    <Members />
  ) : (
    <p class="loading" aria-busy="true">
      Connecting…
    </p>
  );
}

export function App() {
  const { rights, error, staleSince } = session.value;
  return (
    <>
      <Sidebar />
      <div class="content">
        {error && error.status !== 403 && <Outage reason={error.message} since={rights && staleSince} />}
        <main tabIndex={0}>
          <Content />
        </main>
        <Dock />
      </div>
      {rights && overlay.value === "palette" && <Palette key={rightsKey.value} />}
      {overlay.value === "help" && <Help />}
      <ActionDialog />
    </>
  );
}
