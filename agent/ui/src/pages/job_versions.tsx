// The stored versions of a job, each with its difference from the one before.
import type { Job, JobView } from "@schema";
import { ActionButtons } from "@/actions/buttons";
import { type JobVersions, jobRoute, revert, toggleTag } from "@/actions/jobs";
import { useFetch } from "@/api/views";
import { Diff } from "@/components/diff";
import { Loaded, Panel } from "@/components/layout";
import { State, Time } from "@/components/values";

export function JobVersionList({ view: { Row: job, VersionsIndex } }: { view: JobView }) {
  const state = useFetch<JobVersions>(jobRoute(job, "/versions", { diffs: true }), { revision: VersionsIndex });
  const actionsOf = (one: Job) => [
    toggleTag(job, one),
    ...(one.Version === job.Version ? [] : [revert(job, one.Version)]),
  ];
  return (
    <Loaded state={state}>
      {({ Versions, Diffs }) =>
        Versions.map((one, i) => (
          <Panel key={one.Version} title={`Version ${one.Version}`} tools={<ActionButtons actions={actionsOf(one)} />}>
            <div class="subtitle">
              <Time at={one.SubmitTime} />
              {one.Version === job.Version && <b>current</b>}
              {one.Stable && <State is="healthy">stable</State>}
              {one.VersionTag && (
                <span>
                  tagged {one.VersionTag.Name} {one.VersionTag.Description}
                </span>
              )}
            </div>
            {Diffs?.[i] && <Diff diff={Diffs[i]} />}
          </Panel>
        ))
      }
    </Loaded>
  );
}
