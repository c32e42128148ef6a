// The sections of the navigation. A new kind of object needs a line here and one in routes.tsx.

interface Section {
  title: string;
  path: string;
  /** Further first segments of its pages. */
  also?: string;
}

export const SECTIONS: Section[][] = [
  [
    { title: "Overview", path: "" },
    { title: "Jobs", path: "jobs", also: "exec" },
    { title: "Allocations", path: "allocations" },
    { title: "Waits", path: "waits" },
    { title: "Deployments", path: "deployments" },
    { title: "Evaluations", path: "evaluations" },
    { title: "Services", path: "services" },
    { title: "Variables", path: "variables" },
  ],
  [
    { title: "Nodes", path: "clients", also: "topology" },
    { title: "Node pools", path: "node-pools" },
    { title: "Volumes", path: "storage", also: "csi" },
    { title: "Servers", path: "servers" },
    { title: "Backups", path: "backups" },
    { title: "Failure points", path: "failure-points" },
    { title: "Rebalance", path: "rebalance" },
  ],
  [
    { title: "Namespaces", path: "namespaces" },
    { title: "Quotas", path: "quotas" },
    { title: "Access", path: "administration" },
  ],
];
