// The state of the leader's scheduled snapshots.
import { route } from "@/api/http";
import { useFetch } from "@/api/views";
import { Facts, Header, Loaded, Needs, Panel } from "@/components/layout";
import { State, Time } from "@/components/values";
import { duration } from "@/lib/format";

interface Schedule {
  Enabled: boolean;
  Location: string;
  Interval: number;
  Kept: number;
  Newest: string;
  NewestTime: number;
  Error: string;
}

const SnapshotPanel = () => (
  <Panel title="Scheduled snapshots">
    <Loaded state={useFetch<Schedule>(route("operator/snapshot/schedule"), { every: 5000 })}>
      {(schedule) =>
        schedule.Enabled ? (
          <Facts
            of={{
              Problem: schedule.Error && <State is="failing">{schedule.Error}</State>,
              "Last verified": schedule.Newest ? <Time at={schedule.NewestTime} /> : "none yet",
              File: schedule.Newest,
              Location: schedule.Location,
              Interval: schedule.Interval > 0 ? duration(schedule.Interval / 1e6) : "once for each leader",
              Kept: schedule.Kept,
            }}
          />
        ) : (
          <p>The leader has no snapshot_schedule block, so it saves no backups.</p>
        )
      }
    </Loaded>
  </Panel>
);

export const BackupsPage = () => (
  <>
    <Header title="Backups" />
    <Needs right="operator:read">
      <SnapshotPanel />
    </Needs>
  </>
);
