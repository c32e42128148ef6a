// Shows the difference between two versions of a job.
import type { FieldDiff, JobDiff, ObjectDiff, TaskDiff, TaskGroupDiff } from "@schema";
import { duration } from "@/lib/format";

type AnyDiff = Partial<JobDiff & TaskGroupDiff & TaskDiff & ObjectDiff>;

const changed = <T extends AnyDiff>(parts?: T[] | null): T[] => parts?.filter((part) => part.Type !== "None") ?? [];

function shown(field: FieldDiff, value: string): string {
  const isDuration =
    /(Deadline|Delay|Interval|Timeout|HealthyTime|Stagger)$/.test(field.Name) && /^\d+0{9}$/.test(value);
  return isDuration ? `${value} (${duration(Number(value) / 1e6)})` : value;
}

const Field = ({ field }: { field: FieldDiff }) => (
  <li>
    {field.Type !== "Added" && (
      <del>
        − {field.Name}: {shown(field, field.Old)}
      </del>
    )}
    {field.Type !== "Deleted" && (
      <ins>
        + {field.Name}: {shown(field, field.New)}
      </ins>
    )}
  </li>
);

const Block = ({ kind, diff }: { kind: string; diff: AnyDiff }) => (
  <li>
    <details open={diff.Type === "Edited" || kind === ""}>
      <summary>
        {kind} <b>{diff.Name}</b>{" "}
        <span class="muted">{diff.Type === "Edited" ? diff.Annotations?.join(", ") : diff.Type?.toLowerCase()}</span>
      </summary>
      <Parts diff={diff} />
    </details>
  </li>
);

const Parts = ({ diff }: { diff: AnyDiff }) => (
  <ul>
    {changed(diff.Fields).map((field, i) => (
      <Field key={i} field={field} />
    ))}
    {changed(diff.Objects).map((part, i) => (
      <Block key={i} kind="" diff={part} />
    ))}
    {changed(diff.TaskGroups).map((part) => (
      <Block key={part.Name} kind="group" diff={part} />
    ))}
    {changed(diff.Tasks).map((part) => (
      <Block key={part.Name} kind="task" diff={part} />
    ))}
  </ul>
);

export const Diff = ({ diff }: { diff: JobDiff }) =>
  diff.Type === "None" ? (
    <p class="muted">The definition is unchanged.</p>
  ) : (
    <div class="diff">
      <Parts diff={diff} />
    </div>
  );
