// The actions on deployments.
import type { Deployment } from "@schema";
import { put, route } from "@/api/http";
import { lacks } from "@/api/session";
import { counted, shortId, sum } from "@/lib/format";
import { type Action, drover } from "./action";

function change(
  { ID, JobID, JobVersion, Namespace: namespace }: Deployment,
  label: string,
  verb: string,
  reach: string,
  body = {},
): Action {
  return {
    label,
    subject: `version ${JobVersion} of ${JobID}`,
    missing: lacks(`${verb}-deployment`, namespace),
    isDangerous: verb === "fail",
    reach: () => reach,
    command: () => drover(`deployment ${label.toLowerCase()}`, { namespace }, shortId(ID)),
    run: () => put(route(`deployment/${verb}/${ID}`, { namespace }), { DeploymentID: ID, ...body }),
  };
}

const unpromoted = (deployment: Deployment) =>
  Object.values(deployment.TaskGroups).filter((group) => group.DesiredCanaries > 0 && !group.Promoted);

export const isActive = (deployment: Deployment): boolean =>
  ["running", "paused", "pending", "blocked"].includes(deployment.Status);

export function promote(deployment: Deployment): Action {
  const replaced = sum(unpromoted(deployment).map((group) => group.DesiredTotal));
  return change(deployment, "Promote", "promote", `replaces ${counted(replaced, "allocation")} of earlier versions`, {
    All: true,
  });
}

function pauseOrContinue(deployment: Deployment): Action {
  switch (deployment.Status) {
    case "blocked":
      return change(deployment, "Unblock", "unblock", "marks it successful here and in every other blocked region");
    case "pending":
      return change(deployment, "Resume", "pause", "starts without waiting for other regions", { Pause: false });
    case "paused":
      return change(deployment, "Resume", "pause", "continues to place allocations", { Pause: false });
    default:
      return change(deployment, "Pause", "pause", "places no more allocations until you resume", { Pause: true });
  }
}

export function deploymentActions(deployment: Deployment): Action[] {
  if (!isActive(deployment)) return [];
  const reverts = Object.values(deployment.TaskGroups).some((group) => group.AutoRevert);
  return [
    ...(unpromoted(deployment).length > 0 ? [promote(deployment)] : []),
    pauseOrContinue(deployment),
    change(
      deployment,
      "Fail",
      "fail",
      `ends the deployment and ${reverts ? "reverts to the last stable version" : "stops its canaries"}`,
    ),
  ];
}
