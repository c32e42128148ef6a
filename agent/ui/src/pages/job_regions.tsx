// One job in every region. Each row has its own subscription, so a lost region delays no other.
import type { JobView } from "@schema";
import type { ComponentChildren } from "preact";
import { ActionButton } from "@/actions/buttons";
import { stopEverywhere } from "@/actions/jobs";
import { regions } from "@/api/regions";
import { useSummary } from "@/api/views";
import { Panel } from "@/components/layout";
import { Instances, State } from "@/components/values";
import { jobLink } from "@/lib/links";
import { JobState } from "./jobs";

const HEAD = ["Region", "State", "Version", "Serving"];

function RegionRow({ region, namespace, id }: { region: string; namespace: string; id: string }) {
  const { data, error } = useSummary("job", { namespace, id, region });
  const job = error ? undefined : data?.Row;
  let state: ComponentChildren = job && <JobState job={job} />;
  if (error?.status === 404) state = <span class="muted">not registered</span>;
  else if (error) state = <State is="unknown">{error.message}</State>;
  return (
    <tr>
      <td>{job ? <a href={jobLink(namespace, id, "", { region })}>{region}</a> : region}</td>
      <td>{state}</td>
      <td>{job?.Version}</td>
      <td>{job && <Instances of={job} type={job.Type} />}</td>
    </tr>
  );
}

export function JobRegions({ view: { Row: job, Job } }: { view: JobView }) {
  const listed = Job.Multiregion?.Regions?.map((one) => one.Name) ?? [];
  return (
    <Panel title="Regions" tools={listed.length > 1 && <ActionButton action={stopEverywhere(job, listed)} />}>
      <div class="grid" tabIndex={0}>
        <table>
          <thead>
            <tr>
              {HEAD.map((title) => (
                <th key={title}>{title}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {[...new Set([...listed, ...regions()])].map((region) => (
              <RegionRow key={region} region={region} namespace={job.Namespace} id={job.ID} />
            ))}
          </tbody>
        </table>
      </div>
    </Panel>
  );
}
