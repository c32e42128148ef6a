// The servers: Raft, replication lag, releases and the state of an upgrade. The leader knows their health, which
// is not in the replicated state, so this page polls.
import { type Action, drover } from "@/actions/action";
import { ActionButton } from "@/actions/buttons";
import { put, route } from "@/api/http";
import { lacks } from "@/api/session";
import { useFetch } from "@/api/views";
import { Grid, Header, Loaded, Needs, Panel } from "@/components/layout";
import { State } from "@/components/values";
import { agentLogTab, DockButton } from "@/dock/tabs";
import { counted, number } from "@/lib/format";
import { link } from "@/lib/router";

const POLL = { every: 3000 };

interface Server {
  ID: string;
  Name: string;
  Address: string;
  Leader: boolean;
  Voter: boolean;
  Healthy: boolean;
  LastContact: string;
  LastTerm: number;
  LastIndex: number;
}

interface Health {
  FailureTolerance: number;
  Servers: Server[];
}

interface Upgrade {
  Level: number;
  NextLevel: number;
  Ready: boolean;
  GoingBack: boolean;
  OldestRelease: string;
  Servers: { ID: string; Node: string; Release: string; HoldsBack: boolean }[];
  Gains: { Level: number; Gained: string }[];
}

// Without always_ok, an unhealthy cluster answers with status 429, which a browser logs as an error.
const useHealth = () => useFetch<Health>(route("operator/autopilot/health", { always_ok: true }), POLL);

function Tolerance({ health: { Servers, FailureTolerance } }: { health: Health }) {
  const unhealthy = Servers.filter((one) => !one.Healthy).length;
  const tolerance = FailureTolerance > 0 ? `tolerates ${counted(FailureTolerance, "failure")}` : "tolerates no failure";
  return unhealthy > 0 ? (
    <State is="unhealthy">
      {unhealthy} unhealthy; {tolerance}
    </State>
  ) : (
    <State is="healthy">healthy; {tolerance}</State>
  );
}

export const ServerSummary = () => (
  <Loaded state={useHealth()}>
    {(health) => (
      <>
        <p class="figure">{health.Servers.length}</p>
        <div class="counts">
          <a href={link("servers")}>
            <Tolerance health={health} />
          </a>
        </div>
      </>
    )}
  </Loaded>
);

/** This list needs no leader. */
export function Members() {
  const state = useFetch<{ Members: { Name: string; Addr: string; Status: string }[] }>(route("agent/members"), POLL);
  return (
    <Panel title="The servers that this agent knows">
      <Loaded state={state}>
        {({ Members: all }) => (
          <Grid
            head={["Server", "State", "Address"]}
            rows={all.map((one) => [one.Name, <State key="state" is={one.Status} />, one.Addr])}
          />
        )}
      </Loaded>
    </Panel>
  );
}

const finalize = (upgrade: Upgrade): Action => ({
  label: "Finalize",
  subject: "the upgrade",
  missing: lacks("operator:write"),
  isDangerous: true,
  reach: () =>
    `moves ${counted(upgrade.Servers.length, "server")} to feature level ${upgrade.NextLevel}, and ends the way back to ${upgrade.OldestRelease}`,
  command: () => drover("operator upgrade finalize", { level: upgrade.NextLevel }),
  run: () => put(route("operator/upgrade/finalize", { level: upgrade.NextLevel })),
});

const makeLeader = (server: Server): Action => ({
  label: "Make leader",
  subject: server.Name,
  missing: lacks("management"),
  reach: () => "hands the leadership over, which delays writes for a moment",
  command: () => drover("operator raft transfer-leadership", { "peer-id": server.ID }),
  run: () => put(route("operator/raft/transfer-leadership", { id: server.ID })),
});

function UpgradePanel({ upgrade }: { upgrade: Upgrade }) {
  const behind = upgrade.Servers.filter((one) => one.HoldsBack).map((one) => one.Node);
  const isUpgrading = upgrade.NextLevel > upgrade.Level;
  return (
    <Panel title="Upgrade" tools={isUpgrading && upgrade.Ready && <ActionButton action={finalize(upgrade)} />}>
      {isUpgrading ? (
        <State is="updating">
          An upgrade from feature level {upgrade.Level} to {upgrade.NextLevel}{" "}
          {upgrade.Ready ? "is ready to be finalized" : `waits for ${behind.join(", ")}`}.
        </State>
      ) : (
        <State is="healthy">No upgrade is in progress. The cluster works at feature level {upgrade.Level}.</State>
      )}
      <p>
        {upgrade.GoingBack ? (
          <>
            Every server <b>can still go back</b> to release {upgrade.OldestRelease}.
          </>
        ) : (
          `The data needs release ${upgrade.OldestRelease} or later.`
        )}
      </p>
      {upgrade.Gains.map((gain) => (
        <p key={gain.Level} class="muted">
          Level {gain.Level} brings: {gain.Gained}.
        </p>
      ))}
    </Panel>
  );
}

function RaftPanel({ health, upgrade }: { health: Health; upgrade?: Upgrade }) {
  const newest = Math.max(...health.Servers.map((one) => one.LastIndex));
  const rows = health.Servers.toSorted((a, b) => a.Name.localeCompare(b.Name)).map((one) => [
    one.Name,
    <State key="state" is={one.Healthy ? "healthy" : "unhealthy"} />,
    one.Leader ? <b key="role">leader</b> : (one.Voter && "voter") || "not a voter",
    upgrade?.Servers.find(({ ID }) => ID === one.ID)?.Release,
    one.Address,
    one.LastTerm,
    number(one.LastIndex),
    newest === one.LastIndex ? "none" : `${number(newest - one.LastIndex)} entries`,
    !one.Leader && one.LastContact.replace(/\.\d+/, ""),
    <div key="actions" class="buttons end">
      {!one.Leader && one.Voter && one.Healthy && <ActionButton action={makeLeader(one)} />}
      <DockButton label="Agent log" tab={agentLogTab(one.Name, { server_id: one.ID })} />
    </div>,
  ]);
  return (
    <Panel title="Raft" tools={<Tolerance health={health} />}>
      <Grid
        head={["Server", "State", "Role", "Release", "Address", "Term", "Index", "Lag", "Last contact", ""]}
        rows={rows}
      />
    </Panel>
  );
}

function ServerPanels() {
  const health = useHealth();
  const upgrade = useFetch<Upgrade>(route("operator/upgrade/status"), POLL);
  if (health.error)
    return (
      <>
        <Loaded state={{ error: health.error }}>{() => null}</Loaded>
        <Members />
      </>
    );
  return (
    <>
      <Loaded state={health}>{(known) => <RaftPanel health={known} upgrade={upgrade.data} />}</Loaded>
      <Loaded state={upgrade}>{(known) => <UpgradePanel upgrade={known} />}</Loaded>
    </>
  );
}

export const ServersPage = () => (
  <>
    <Header title="Servers" />
    <Needs right="operator:read">
      <ServerPanels />
    </Needs>
    {lacks("operator:read") && !lacks("node:read") && <Members />}
  </>
);
