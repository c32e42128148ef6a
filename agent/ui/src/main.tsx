// Starts the page.
import { render } from "preact";
import { finishSignIn } from "@/api/login";
import { loadRegions } from "@/api/regions";
import { startSession } from "@/api/session";
import { startSubscriptions } from "@/api/subscriptions";
import { App } from "@/frame/app";
import { startKeys } from "@/frame/keys";
import { startRouter } from "@/lib/router";

startRouter();
startKeys();
void finishSignIn().then(() => {
  void loadRegions();
  startSession();
  startSubscriptions();
  render(<App />, document.getElementById("app") ?? document.body);
});
