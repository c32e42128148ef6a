// Maps addresses to pages. The addresses of Nomad's web UI lead to the same things.
import { type ComponentChildren, Fragment } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { Header } from "@/components/layout";
import { openInDock } from "@/dock/dock";
import { shellTab } from "@/dock/tabs";
import { allocationLink, jobLink } from "@/lib/links";
import { address, link, navigate, param } from "@/lib/router";
import { AccessPage } from "@/pages/access";
import { AllocationPage } from "@/pages/allocation";
import { AllocationsPage } from "@/pages/allocations";
import { BackupsPage } from "@/pages/backups";
import { DeploymentsPage } from "@/pages/deployments";
import { EvaluationsPage } from "@/pages/evaluations";
import { FailurePointsPage } from "@/pages/failure_points";
import { JobPage } from "@/pages/job";
import { RunJobPage } from "@/pages/job_editor";
import { JobsPage } from "@/pages/jobs";
import { NamespacesPage, NodePoolsPage } from "@/pages/names";
import { NodePage } from "@/pages/node";
import { NodesPage } from "@/pages/nodes";
import { OverviewPage } from "@/pages/overview";
import { RebalancePage } from "@/pages/rebalance";
import { ServersPage } from "@/pages/servers";
import { ServicesPage } from "@/pages/services";
import { AccountPage } from "@/pages/sign_in";
import { NewVariablePage, VariablePage } from "@/pages/variable";
import { VariablesPage } from "@/pages/variables";
import { VolumesPage } from "@/pages/volumes";
import { WaitsPage } from "@/pages/waits";
import { LISTS } from "./sections";

const JOB_TAB = "definition|versions|deployments|allocations|evaluations|clients|services|variables|dispatch";

function Redirect({ to, after }: { to: string; after?(): void }) {
  useLayoutEffect(() => {
    navigate(to, true);
    after?.();
  }, [to]);
  return null;
}

const namedNamespace = () => param("namespace").replace("*", "") || "default";

// A link alone never starts a command.
function execPage(job: string, namespace: string, group: string, task: string) {
  const target = {
    job,
    namespace: namespace || namedNamespace(),
    group,
    task,
    allocation: param("allocation"),
    waits: true,
  };
  return <Redirect to={jobLink(target.namespace, job)} after={() => openInDock(shellTab(target))} />;
}

type Route = [pattern: string, page: (...parts: string[]) => ComponentChildren];

const ROUTES: Route[] = [
  ["|index.html", () => <OverviewPage />],
  ["jobs", () => <JobsPage />],
  ["jobs/run(?:/templates[^@]*)?", () => <RunJobPage />],
  [
    "jobs/(.+)@([^/]+)/?([^/]*).*",
    (id, namespace, tab) => <JobPage key={`${namespace}/${id}`} id={id} namespace={namespace} tab={tab} />,
  ],
  [`jobs/(.+?)(?:/(${JOB_TAB}))?`, (id, tab) => <Redirect to={jobLink(namedNamespace(), id, tab)} />],
  ["exec/([^/@]+)@?([^/]*)/?([^/]*)/?(.*)", execPage],
  ["allocations", () => <AllocationsPage />],
  [
    "allocations/([^/]+)/(?:fs|([^/]+)/fs)(/.*)?",
    (id, task, path) => <AllocationPage key={id} id={id} tab="" files={`/${task}${path}`} />,
  ],
  ["allocations/([^/]+)/([^/]+)/logs", (id, task) => <Redirect to={allocationLink(id, "logs", { task })} />],
  ["allocations/([^/]+)/?(.*)", (id, tab) => <AllocationPage key={id} id={id} tab={tab === "logs" ? tab : ""} />],
  ["(clients|topology)", (path) => <NodesPage tab={path === "clients" ? "list" : "map"} />],
  ["nodes", () => <Redirect to={link("clients")} />],
  ["clients/([^/]+)/?(.*)", (id, tab) => <NodePage key={id} id={id} tab={tab} />],
  ["waits", () => <WaitsPage />],
  ["deployments", () => <DeploymentsPage />],
  [
    "evaluations",
    () =>
      param("currentEval") ? (
        <Redirect to={link("evaluations", { open: param("currentEval") })} />
      ) : (
        <EvaluationsPage />
      ),
  ],
  ["(deployments|evaluations)/(.+)", (list, open) => <Redirect to={link(list, { open })} />],
  ["services", () => <ServicesPage />],
  ["variables", () => <VariablesPage />],
  ["variables/new", () => <NewVariablePage />],
  ["variables/path/(.+)", (path) => <Redirect to={link("variables", { search: `${path}/` })} />],
  [
    "variables/var/([^@]+)@?([^/]*).*",
    (path, namespace) => (
      <VariablePage key={`${namespace}/${path}`} path={path} namespace={namespace || namedNamespace()} />
    ),
  ],
  ["node-pools", () => <NodePoolsPage />],
  ["backups", () => <BackupsPage />],
  ["rebalance", () => <RebalancePage />],
  ["servers(?:/.*)?", () => <ServersPage />],
  ["failure-points/?(|nodes|datacenters|servers)", (tab) => <FailurePointsPage tab={tab || "nodes"} />],
  ["namespaces", () => <NamespacesPage />],
  ...LISTS.map(({ path, Page }): Route => [path, () => <Page />]),
  ["administration/namespaces/?(.*)", (open) => <Redirect to={link("namespaces", { open })} />],
  ["administration/?([^/]*)", (tab) => <AccessPage tab={tab || "tokens"} />],
  ["administration/([^/]+)/(.+)", (tab, open) => <Redirect to={link(`administration/${tab}`, { open })} />],
  ["settings(?:/.*)?", () => <AccountPage />],
  ["storage/volumes/dynamic/([^@]+).*", (open) => <Redirect to={link("storage", { open })} />],
  ["(?:storage/volumes/csi|csi/volumes)/([^@]+).*", (open) => <Redirect to={link("storage/CSI", { open })} />],
  ["(?:storage|csi)/plugins/(.+)", (open) => <Redirect to={link("storage/plugins", { open })} />],
  ["(?:storage|csi)(?:/(.*))?", (tab) => <VolumesPage tab={tab ?? ""} />],
];

export function CurrentPage() {
  for (const [pattern, page] of ROUTES) {
    const match = address.value.path.match(new RegExp(`^(?:${pattern})$`, "s"));
    if (match) return <Fragment key={pattern}>{page(...match.slice(1).map((part) => part ?? ""))}</Fragment>;
  }
  return <Header title="There is no such page" subtitle={<a href={link("")}>Go to the overview</a>} />;
}
